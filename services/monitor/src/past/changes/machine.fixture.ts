/**
 * A fake machine for tests: a directory with the system files that `MachineObserver` reads, changed in virtual time.
 */
import { appendFileSync, mkdirSync, renameSync, rmSync, utimesSync } from 'node:fs';
import { MachineTree } from '../../machine/machine-tree.fixture.ts';

/** Returns the lines that dpkg 1.21 logs for one package. Like dpkg, it writes the time without a time zone. */
export function dpkgLines(atMs: number, action: string, name: string, before: string, after: string): string {
  const time = new Date(atMs).toISOString().slice(0, 19).replace('T', ' ');
  return [
    'startup archives unpack',
    `${action} ${name}:amd64 ${before} ${after}`,
    `status half-installed ${name}:amd64 ${before}`,
    `configure ${name}:amd64 ${after} <none>`,
    `status installed ${name}:amd64 ${after}`,
  ]
    .map((line) => `${time} ${line}\n`)
    .join('');
}

export class ChangingMachine {
  readonly tree = new MachineTree(2);
  readonly #now: () => number;
  #pods = 0;

  /** `now` returns the Unix time to use as the modification time of new files. */
  constructor(now: () => number) {
    this.#now = now;
    this.tree.write('/var/log/dpkg.log', '');
  }

  /** Creates the cgroup of a systemd unit. An existing cgroup is replaced, as happens when the unit restarts. */
  startUnit(name: string): void {
    this.startGroup(`/system.slice/${name}`);
  }

  enableUnit(name: string): void {
    this.tree.write(`/etc/systemd/system/multi-user.target.wants/${name}`, '');
  }

  stopUnit(name: string): void {
    this.tree.removeGroup(`/system.slice/${name}`);
  }

  /** Creates the cgroup of a new pod, and returns its path. */
  startPod(name: string): string {
    const path = this.tree.addPod(++this.#pods, name);
    this.startGroup(path);
    return path;
  }

  /**
   * Create the new directory before removing the old directory, so that it gets a different inode on every file system.
   */
  startGroup(path: string): void {
    const directory = `${this.tree.root}/sys/fs/cgroup${path}`;
    const next = `${this.tree.root}/next-group`;
    mkdirSync(next);
    mkdirSync(directory, { recursive: true });
    renameSync(next, directory);
    utimesSync(directory, this.#now() / 1_000, this.#now() / 1_000);
  }

  /** Simulates a package upgrade. `zoneMs` is how far the machine's local time is ahead of UTC. */
  upgrade(name: string, zoneMs = 0): void {
    this.log(dpkgLines(this.#now() + zoneMs, 'upgrade', name, '1.0-1', '1.1-1'));
  }

  log(text: string): void {
    const path = `${this.tree.root}/var/log/dpkg.log`;
    appendFileSync(path, text);
    utimesSync(path, this.#now() / 1_000, this.#now() / 1_000);
  }

  rotateLog(): void {
    renameSync(`${this.tree.root}/var/log/dpkg.log`, `${this.tree.root}/var/log/dpkg.log.1`);
    this.log('');
  }

  removeLog(): void {
    rmSync(`${this.tree.root}/var/log/dpkg.log`);
  }
}
