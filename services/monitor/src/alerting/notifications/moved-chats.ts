/** Remembers the new id of a chat that has moved, as a Telegram group does when it becomes a supergroup. */
import { createHash } from 'node:crypto';
import type { Needs } from '../../core/feature/needs.ts';
import { openState, type State, type StateDeclaration, stored } from '@starling/telemetry/records';

type MovedIds = Readonly<Record<string, string>>;

/** The file has the new ids by a hash of the configured address, so a corrected address starts afresh. */
export const movedChatsFile: StateDeclaration<MovedIds> = {
  name: 'moved-chats.json',
  maxBytes: 65_536,
  content: 'new ids of chats',
  schema: stored.map(stored.text),
};
const maxChats = 64;

export class MovedChats {
  readonly #context: Needs<'storage'>;
  #state: Promise<State<MovedIds>> | null = null;
  #ids: MovedIds = {};

  constructor(context: Needs<'storage'>) {
    this.#context = context;
  }

  async idOf(address: URL): Promise<string | undefined> {
    await this.#open();
    return this.#ids[hashOf(address)];
  }

  async remember(address: URL, id: string): Promise<void> {
    const state = await this.#open();
    this.#ids = Object.fromEntries(Object.entries({ ...this.#ids, [hashOf(address)]: id }).slice(-maxChats));
    await state.save();
  }

  #open(): Promise<State<MovedIds>> {
    const { storage } = this.#context;
    this.#state ??= openState(movedChatsFile, storage(movedChatsFile)).then((state) => {
      this.#ids = state.loaded ?? {};
      state.track(() => this.#ids);
      return state;
    });
    return this.#state;
  }
}

function hashOf({ href }: URL): string {
  return createHash('sha256').update(href).digest('hex').slice(0, 16);
}
