/**
 * The facts from which a way back on a host is built: the part of a journal entry that says which state a link or a
 * container has left (PROTOCOL 4.19). The name of that state is `former` of the entry. No text is ever cut.
 */
import { type Field, field } from '@starling/telemetry/records';

export interface ComposeService {
  readonly project: string;
  readonly service: string;
  /** The working directory of the project. Empty if its path is private. */
  readonly folder: string;
  /** With `envFiles`, the Compose files and the files of `--env-file`. A file within the folder has a relative path. */
  readonly files: readonly string[];
  readonly envFiles: readonly string[];
  readonly replicas: number;
}

export interface Transition {
  /** Since when the former state had been in force, as Unix time. That state was in force until the time of the change. */
  readonly sinceMs: number;
  /** The new target of a link, which may be masked, or the whole name of the new image. */
  readonly to: string;
  /** With `toId`, the ids of the former and the new image. Both are empty for a link. */
  readonly fromId: string;
  readonly toId: string;
  /** The services that use a link, and that have been restarted or reloaded since the swap. */
  readonly restarts: readonly string[];
  /** Has one item if the container belongs to a project whose files are known. */
  readonly compose: readonly ComposeService[];
}

export const transitionLimits = { textBytes: 120, units: 8, files: 6 } as const;

const text = field.text(transitionLimits.textBytes);

export const unitsField: Field<readonly string[]> = field.list(text, transitionLimits.units);

export const transitionField: Field<Transition> = field.object<Transition>({
  sinceMs: field.time,
  to: text,
  fromId: field.text(12),
  toId: field.text(12),
  restarts: unitsField,
  compose: field.list(
    field.object<ComposeService>({
      project: text,
      service: text,
      folder: text,
      files: field.list(text, transitionLimits.files),
      envFiles: field.list(text, transitionLimits.files),
      replicas: field.integer(),
    }),
    1,
  ),
});

/** Returns true if a record holds a text unchanged. */
export function fitsTransition(value: string): boolean {
  return new TextEncoder().encode(value).length <= transitionLimits.textBytes && !/\p{C}/u.test(value);
}
