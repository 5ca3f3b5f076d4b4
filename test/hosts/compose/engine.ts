/** A real Docker engine in a test host. Its images are made from the programs of this machine, so nothing is pulled. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Namespace } from '../incidents/fleet/namespace.ts';
import type { Site } from '../stack/site.ts';
import { eventually } from '../../support/eventually.ts';

export class Engine {
  readonly folder: string;
  readonly #namespace: Namespace;

  private constructor(namespace: Namespace, folder: string) {
    this.#namespace = namespace;
    this.folder = folder;
  }

  static async start(site: Site, host: number): Promise<Engine> {
    const engine = new Engine(site.namespace(host), join(site.folder, `engine-${host}`));
    const compose = execFileSync('sh', ['-c', 'command -v docker-compose'], { encoding: 'utf8' }).trim();
    mkdirSync(join(engine.folder, 'cli-plugins'), { recursive: true });
    await engine.run(`ln -s ${compose} cli-plugins; mount -t tmpfs tmpfs /run; echo {} >daemon.json`);
    // The engine gets its own processes and control groups, so that all its containers end with the test.
    const daemon = `
      mount --make-rshared /
      echo $$ >/sys/fs/cgroup/system.slice/docker.service/cgroup.procs
      while :; do dockerd --config-file ${engine.folder}/daemon.json --data-root ${engine.folder}/data; sleep 3; done`;
    const confined = `echo $$ >/sys/fs/cgroup/cgroup.procs; exec unshare --cgroup --pid --kill-child --mount-proc sh -c "$0"`;
    site.unit(host, 'docker', ['sh', '-c', confined, daemon]).start();
    await engine.#untilUp();
    return engine;
  }

  /** Runs a shell script on the host, in the folder of the engine. */
  run(script: string): Promise<string> {
    return this.#namespace.run(`cd ${this.folder}; export DOCKER_CONFIG=$PWD DOCKER_BUILDKIT=0; ${script}`);
  }

  /** Stops the daemon as `systemctl restart docker` does, and waits for its return. */
  async restart(): Promise<void> {
    await this.run(`
      for pid in $(cat /sys/fs/cgroup/system.slice/docker.service/cgroup.procs); do
        if grep -qsx dockerd /proc/$pid/comm; then kill $pid; tail --pid $pid -f /dev/null; fi
      done`);
    await this.#untilUp();
  }

  /** Sends SIGKILL to the processes of a container, without the knowledge of the engine. */
  async killProcesses(container: string): Promise<void> {
    await this.run(`echo 1 >/sys/fs/cgroup/docker/$(docker inspect -f '{{.Id}}' ${container})/cgroup.kill`);
  }

  /** Makes an image of BusyBox and of some programs with their libraries. */
  async makeImage(name: string, programs: readonly string[], prepare = ''): Promise<void> {
    const paths = programs.filter((path) => existsSync(path));
    await this.run(`
      root=$(mktemp -d -p .); chmod 755 $root; cd $root; mkdir -p bin etc usr/local/bin; mkdir -m 1777 tmp
      cp $(command -v busybox) bin; for applet in $(busybox --list); do [ -e bin/$applet ] || ln -s busybox bin/$applet; done
      printf 'root:x:0:0::/:/bin/sh\\nnobody:x:65534:65534::/:/bin/sh\\n' >etc/passwd; printf 'root:x:0:\\nnogroup:x:65534:\\n' >etc/group
      cp /etc/ld.so.cache etc   # finds the libraries that lie outside the standard folders
      for file in ${paths.map((path) => `"${path}"`).join(' ')}; do
        case $file in *.node) ;; *) cp -L "$file" usr/local/bin;; esac
        cp -L --parents $(ldd "$file" | grep -o '/[^ ]*') .
      done
      ${prepare}
      tar -c . | docker import - ${name}; cd ..; rm -r $root`);
  }

  async #untilUp(): Promise<void> {
    await eventually('the engine answers', () => this.run('docker version').catch(() => null), 90_000, 500);
  }
}
