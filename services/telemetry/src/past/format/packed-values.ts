/**
 * Encodes a series with one byte for each value, on a logarithmic scale (PROTOCOL 4.20). On a linear scale, one high
 * peak would round all small values to the same number.
 *
 * The precision depends on the range of the series. A disk that fills from 50 to 90 % is exact to 0.2 %. A series whose
 * peak is 1,000 times its usual value is exact to 2.2 %. Decoding and encoding again does not change the values. A
 * series with negative values uses a linear scale.
 *
 * @clause 4.20 Packed values
 * The kinds 64, 66 and 67 hold values on a scale that a peak does not flatten:
 *
 *     packed = u8 scale | svarint exponent | svarint base | varint count | count x u8
 *
 * A byte b up to 253 has the position x = (`base` + b) * 2^`exponent`. It stands for x if `scale` is 0, and for 2^x if
 * `scale` is 1; all these values must be finite. The byte 254 stands for zero, and 255 for no value.
 */
import type { Reader, Writer } from '@starling/gossip/format';

/** The values of a series, oldest first; undefined where nothing was measured. */
export type PackedValues = readonly (number | undefined)[];

const scales = { linear: 0, logarithmic: 1 } as const;
const maxStepByte = 253;
const zeroByte = 254;
const missingByte = 255;
/**
 * The smallest and largest quantization step on the logarithmic scale, as exponents of two. The largest step gives a
 * rounding error of at most 4.5 %. The smallest step keeps a Unix time exact to the second.
 */
const logExponents = { min: -32, max: -3 } as const;
/** The largest factor by which the logarithmic scale rounds a value: half of its largest step. */
export const maxRoundingFactor = 2 ** (2 ** logExponents.max / 2);
/** Maximum size in bytes of the header that precedes a series' encoded values. */
export const packedOverheadBytes = 14;

export function writeValues(writer: Writer, values: PackedValues): Writer {
  const known = values.filter((value): value is number => Number.isFinite(value));
  const isLinear = known.some((value) => value < 0);
  const positions = isLinear ? known : known.filter((value) => value > 0).map(Math.log2);
  const high = positions.length === 0 ? 0 : Math.max(...positions);
  // On the logarithmic scale, a value below a billionth of the series' peak is stored as zero.
  const lowest = isLinear ? Number.NEGATIVE_INFINITY : high - (maxStepByte - 1) * 2 ** logExponents.max;
  const low = Math.min(high, ...positions.filter((position) => position >= lowest));
  const finestStep = isLinear ? Math.max(-low / 2 ** 31, 2 ** -1_000) : 2 ** logExponents.min;
  // Choose the smallest power of two as the quantization step with which the series' range fits in one byte. Divide
  // before subtracting to avoid an overflow.
  const exponent = Math.ceil(Math.log2(Math.max(high / (maxStepByte - 1) - low / (maxStepByte - 1), finestStep)));
  const base = Math.round(low / 2 ** exponent);
  const byteOf = (value: number | undefined): number => {
    if (value === undefined || !Number.isFinite(value)) return missingByte;
    const position = isLinear ? value : Math.log2(value);
    return value === 0 || position < lowest ? zeroByte : Math.round(position / 2 ** exponent) - base;
  };
  writer
    .u8(isLinear ? scales.linear : scales.logarithmic)
    .svarint(exponent)
    .svarint(base);
  return writer.blob(new Uint8Array(values.map(byteOf)));
}

/**
 * Validates an encoded series and moves past it. Returns a function that decodes the series on demand, since most
 * callers need only one series of a record.
 */
export function readValues(
  reader: Reader,
  maxCount: number,
): { readonly length: number; readonly decode: () => PackedValues } {
  const scale = reader.u8();
  const step = 2 ** reader.svarint();
  const base = reader.svarint();
  const bytes = reader.blob(maxCount);
  const valueOf = (byte: number): number =>
    scale === scales.linear ? (base + byte) * step : 2 ** ((base + byte) * step);
  if (scale > scales.logarithmic || !Number.isFinite(valueOf(0)) || !Number.isFinite(valueOf(maxStepByte)))
    reader.fail();
  const decodeByte = (byte: number): number | undefined =>
    byte === missingByte ? undefined : byte === zeroByte ? 0 : valueOf(byte);
  return { length: bytes.length, decode: () => Array.from(bytes, decodeByte) };
}
