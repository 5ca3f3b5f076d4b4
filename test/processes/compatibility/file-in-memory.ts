import type { StoredFile } from '@starling/runtime';

export function fileInMemory(): StoredFile & { text: string | null } {
  const file = {
    text: null as string | null,
    read: async <T>(parse: (text: string) => T) => (file.text === null ? null : parse(file.text)),
    write: async (text: string) => void (file.text = text),
  };
  return file;
}
