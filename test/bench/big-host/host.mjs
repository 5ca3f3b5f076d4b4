/**
 * Measures one real node, with node_exporter beside it, on a host of a given size. Run it as root in a built checkout:
 *
 *     node test/bench/big-host/host.mjs '{"size":100}'
 *     node test/bench/big-host/host.mjs '{"connections":50000,"faultSeconds":0}'
 *
 * `size` multiplies the usual host, whose values are in `usual`. Any of these values can also be set by name. The host has
 * its own network, mount, PID and control group namespaces, and needs cgroups v2, python3, iproute2 and util-linux.
 *
 * The host runs three applications, each with a check: `first` at a low port, `chatty` with a log of `logLines` a second, and
 * `last` at a port above the other `ports`. The script measures `restSeconds` at rest. Then, for `faultSeconds`, each
 * application answers 500 and logs `errors` new lines a second.
 *
 * The script prints one line of JSON, with the chat's messages in `told` and the last findings in `found`. CPU time includes
 * child processes. `stallMs` is the most CPU time that the node's main thread took
 * between two ticks of a timer of 100 ms, so waiting for a CPU does not count. On an overloaded machine,
 * the figures are still too high, or capped by the share that the node gets.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { createServer } from 'node:http';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { get, healthySurroundings, imageFlags, openRig, peakMiBOf, round, until } from './rig.mjs';

const usual = {
  connections: 200,
  timeWait: 200,
  processes: 50,
  groups: 50,
  ports: 10,
  mounts: 20,
  veth: 5,
  logLines: 50,
};
const given = JSON.parse(process.argv[2] ?? '{}');
const host = {
  ...Object.fromEntries(Object.entries(usual).map(([name, value]) => [name, value * (given.size ?? 1)])),
  logGiB: 0,
  errors: 5,
  /** The bundles of further nodes, such as earlier releases, that measure the same host. */
  otherPrograms: [],
  restSeconds: 120,
  faultSeconds: 120,
  ...given,
};
const shell = (script) => execFileSync('sh', ['-ec', script], { encoding: 'utf8' });

if (process.pid !== 1) {
  const group = fs.mkdtempSync(join(shell('findmnt -nt cgroup2 -o TARGET').split('\n')[0], 'big-host-'));
  fs.chmodSync(group, 0o755);
  // The inner network namespace gets its own table of sockets, so that it does not slow down the rest of the machine.
  const enter = `echo $$ >${group}/cgroup.procs; echo 262144 >/proc/sys/net/ipv4/tcp_child_ehash_entries || true
    exec unshare --net --mount --cgroup --pid --fork --kill-child --mount-proc "$@"`;
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined);
  const { status } = spawnSync('unshare', ['--net', 'sh', '-c', enter, '-', ...process.argv], { stdio: 'inherit' });
  await until(() => spawnSync('find', [group, '-depth', '-type', 'd', '-delete']).status === 0, 60);
  process.exit(status ?? 1);
}

const programs = `
import ctypes, http.server, os, resource, socket, socketserver, sys, threading, time, urllib.request
role, count, folder = sys.argv[1], int(sys.argv[2]), sys.argv[3]
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
broken = lambda name: os.path.exists(f'{folder}/{name}')
def ready(): open(f'{folder}/ready-{os.getpid()}', 'w').close()
def listen(port): return socket.create_server(('0.0.0.0', port), backlog=128)
def connect(server, i):
    client = socket.socket(); client.setsockopt(socket.IPPROTO_IP, 24, 1)  # IP_BIND_ADDRESS_NO_PORT
    client.bind((f'127.1.{i // 250 % 250}.{i % 250 + 1}', 0)); client.connect(('127.0.0.1', server.getsockname()[1]))
    return client, server.accept()[0]
def paced(rate, act):
    start, done = time.time(), 0
    while True:
        time.sleep(0.1 if rate > 1000 else 0.5)
        due = int((time.time() - start) * rate); act(done, due); done = due
if role == 'connections':
    server = listen(int(sys.argv[4])); held = [connect(server, i) for i in range(count)]
elif role == 'timeWait':
    server = listen(8300)
    def churn(first, last):
        for i in range(first, last):
            client, accepted = connect(server, i); accepted.close(); client.close()
    churn(0, count // 2); ready(); paced(count / 60, churn)
elif role == 'ports':
    held = [listen(2000 + i) for i in range(count)] + [socket.create_server(('::', 1999), family=socket.AF_INET6)]
elif role == 'processes':
    os.mkfifo(f'{folder}/never'); os.system(f'for i in $(seq {count}); do : <{folder}/never & done')
elif role == 'groups':
    for i in range(count): os.mkdir(f'/sys/fs/cgroup/system.slice/tenant{i}.service')
elif role == 'mounts':
    for i in range(count):
        path = f'/var/lib/kubelet/pods/{i:036}/volumes/kubernetes.io~projected/kube-api-access'; os.makedirs(path)
        ctypes.CDLL(None).mount(b'tmpfs', path.encode(), b'tmpfs', 0, b'size=1m')
elif role == 'database':
    class Session(socketserver.BaseRequestHandler):
        def handle(self):
            while self.request.recv(64): self.request.send(b'row')
    server = socketserver.ThreadingTCPServer(('0.0.0.0', 5432), Session); ready(); server.serve_forever()
elif role == 'app':
    log, pool = os.open(f'/var/log/{sys.argv[5]}.log', os.O_WRONLY | os.O_APPEND), []
    def write(text):
        return lambda first, last: os.write(log, ''.join(f'2027-01-05 10:00:00,000 {text} request={i}\\n' for i in range(first, last)).encode())
    line = write('INFO served the page /products/kettle to a visitor with status 200 in 12 ms from the pool of the shop')
    error = write('ERROR the template checkout.html is missing')
    threading.Thread(target=paced, args=(count, line)).start()
    threading.Thread(target=paced, args=(float(sys.argv[4]), lambda *span: broken('errors') and error(*span))).start()
    class Page(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            session = pool.pop() if pool else socket.create_connection(('127.0.0.1', 5432), 20)
            try: session.send(b'query'); session.recv(64); pool.append(session)
            except OSError: return
            self.send_response(500 if broken('errors') else 200); self.end_headers()
        def log_message(*_): pass
    server = http.server.ThreadingHTTPServer(('0.0.0.0', int(sys.argv[6])), Page); ready(); server.serve_forever()
ready(); time.sleep(3600)
`;
const stallMeter = `const fs = require('fs'), file = fs.openSync('/proc/thread-self/schedstat'), buffer = Buffer.alloc(64);
  let last; if (require('worker_threads').isMainThread) setInterval(() => {
    const now = parseInt(buffer.toString('latin1', 0, fs.readSync(file, buffer, 0, 64, 0))) / 1e6;
    if (now - last > 10) fs.appendFileSync(process.env.STALLS, Date.now() + ' ' + Math.round(now - last) + '\\n');
    last = now; }, 100).unref();`;

shell(`ip link set lo up; ip link add eth0 up type veth peer name eth1; ip link set eth1 up; ip addr add 10.77.0.1/24 dev eth0
  mount --make-rprivate /; umount -l /sys; mount -t sysfs sysfs /sys; mount -t cgroup2 none /sys/fs/cgroup
  mount -t tmpfs none /var/log; mount -t tmpfs none /var/lib; mount -t tmpfs none /run; mkdir /sys/fs/cgroup/system.slice
  cd /var/log; truncate -s ${host.logGiB}G chatty.log; echo | tee -a first.log chatty.log last.log`);
const rig = await openRig();
const { folder } = rig;
const file = (name, text) => (fs.writeFileSync(join(folder, name), text), join(folder, name));
const inGroup = (group, command, env) => {
  fs.mkdirSync(`/sys/fs/cgroup/${group}`, { recursive: true });
  const enter = ['setsid', 'sh', '-c', 'echo $$ >/sys/fs/cgroup/$0/cgroup.procs; exec "$@"', group];
  return rig.start(group.split('/').at(-1), [...enter, ...command], env);
};
const play = async (group, role, count, ...more) => {
  const child = inGroup(group, [
    'python3',
    file('programs.py', programs),
    role,
    `${count}`,
    folder,
    ...more.map(String),
  ]);
  if (!(await until(() => fs.existsSync(join(folder, `ready-${child.pid}`)), 400, 250)))
    throw new Error(`${role} did not start: ${fs.readFileSync(child.log, 'utf8')}`);
};
async function grow() {
  // One process may hold only 20,000 files on some machines.
  for (let done = 0; done < host.connections; done += 9_000)
    await play(
      'system.slice/chat.service',
      'connections',
      Math.min(9_000, host.connections - done),
      8_400 + done / 9_000,
    );
  for (const role of ['ports', 'groups', 'mounts']) await play(`system.slice/${role}.service`, role, host[role]);
  await play('user.slice/session-1.scope', 'processes', host.processes);
  const links = Array.from({ length: host.veth }, (_, i) => `veth${i}`);
  const near = links.map((name) => `link add ${name} up type veth peer name ${name} netns far\n`).join('');
  const far = links.map((name) => `link set ${name} up\n`).join('');
  shell(`ip netns add far; ip -batch ${file('near', near)}; ip -n far -batch ${file('far', far)}`);
  await play('system.slice/proxy.service', 'timeWait', host.timeWait);
}

const messages = [];
createServer(async (request, response) => {
  messages.push({ atMs: Date.now(), text: JSON.parse((await request.toArray()).join('')).text });
  response.end();
}).listen(9_000, '127.0.0.1');
await play('system.slice/database.service', 'database', 0);
const apps = Object.entries({ first: 1_800, chatty: 1_801, last: 8_000 });
for (const [name, port] of apps) {
  await play(`system.slice/${name}.service`, 'app', name === 'chatty' ? host.logLines : 2, host.errors, name, port);
  setInterval(() => get(`http://127.0.0.1:${port}/`, { agent: false, signal: AbortSignal.timeout(10_000) }), 2_000);
}
await grow();

const stalls = file('stalls', '');
const settings = {
  ...(await rig.nodeSettings('big', 9_740, [])),
  ...(await healthySurroundings(rig)),
  STARLING_POLICY: file(
    'policy.json',
    JSON.stringify({
      checks: Object.fromEntries(apps.map(([name, port]) => [`${name}-page`, `http://10.77.0.1:${port}/`])),
    }),
  ),
  STARLING_NOTIFY: 'slack:http://127.0.0.1:9000/',
  STARLING_API_PLAINTEXT: 'true',
  STARLING_CONSUMERS: 'true',
  STARLING_LOGS: 'true',
  STALLS: stalls,
};
const otherSettings = [];
for (const index of host.otherPrograms.keys())
  otherSettings.push({
    ...settings,
    ...(await rig.nodeSettings(`other-${index}`, 9_750 + 10 * index, [])),
    STALLS: file(`stalls-${index}`, ''),
  });
shell(`chown -R nobody ${folder}`);
const nobody = 'setpriv --reuid nobody --regid nogroup --clear-groups'.split(' ');
const flags = [...imageFlags('node'), '--require', file('stalls.cjs', stallMeter)];
const node = inGroup(
  'system.slice/starling.service',
  [...nobody, process.execPath, ...flags, 'services/node/dist/bundle.js'],
  settings,
);
const otherUnits = host.otherPrograms.map((program, index) => {
  // The checkout is mounted in another place, because the user nobody may not enter the home folder.
  const checkout = `/run/other-${index}`;
  execFileSync('mount', ['--mkdir', '--bind', join(program, '../../../..'), checkout]);
  const command = [...nobody, process.execPath, ...flags, `${checkout}/services/node/dist/bundle.js`];
  inGroup(`system.slice/other-${index}.service`, command, otherSettings[index]);
  return `other-${index}`;
});
const hasExporter = spawnSync('prometheus-node-exporter', ['--version']).status === 0;
const exporter =
  hasExporter &&
  inGroup('system.slice/exporter.service', [
    ...nobody,
    'prometheus-node-exporter',
    '--web.listen-address=127.0.0.1:9100',
  ]);
if (hasExporter)
  setInterval(() => get('http://127.0.0.1:9100/metrics', { headers: { 'accept-encoding': 'gzip' } }), 15_000);
for (const { STARLING_NAME: name, STARLING_METRICS_LISTEN: address } of [settings, ...otherSettings])
  if (!(await until(async () => (await get(`http://${address}/readyz`)).status === 200, 120)))
    throw new Error(`the node ${name} has not started`);
// The node needs three minutes before it has a baseline of the log.
await sleep(Math.max(20_000, host.faultSeconds && 185_000 - 1_000 * host.restSeconds));

const cpuMs = (unit) =>
  Number(/usage_usec (\d+)/.exec(fs.readFileSync(`/sys/fs/cgroup/system.slice/${unit}.service/cpu.stat`, 'utf8'))[1]) /
  1_000;
function longestStallMs(path, startMs) {
  const lines = fs
    .readFileSync(path, 'utf8')
    .split('\n')
    .map((line) => line.split(' ').map(Number));
  return Math.max(10, ...lines.flatMap(([atMs, ms]) => (atMs >= startMs ? ms : [])));
}
async function measure(seconds) {
  const units = ['starling', ...otherUnits, ...(hasExporter ? ['exporter'] : [])];
  const [startMs, before] = [Date.now(), units.map(cpuMs)];
  await sleep(1_000 * seconds);
  const [percent, ...furtherPercents] = units.map((unit, i) =>
    round((100 * (cpuMs(unit) - before[i])) / (Date.now() - startMs), 2),
  );
  return {
    percentOfCore: percent,
    peakMiB: round(peakMiBOf(node.pid)),
    stallMs: longestStallMs(stalls, startMs),
    others: otherSettings.map(({ STALLS }, i) => ({
      percentOfCore: furtherPercents[i],
      stallMs: longestStallMs(STALLS, startMs),
    })),
    ...(hasExporter && {
      exporter: { percentOfCore: furtherPercents.at(-1), peakMiB: round(peakMiBOf(exporter.pid)) },
    }),
    told: messages.flatMap(({ atMs, text }) =>
      atMs >= startMs ? `${round((atMs - startMs) / 1_000)} s: ${text.replace(/\nCluster .*/, '')}` : [],
    ),
    load: round(loadavg()[0], 1),
  };
}
const rest = await measure(host.restSeconds);
const sockets = /TCP: (inuse \d+).*( tw \d+)/.exec(fs.readFileSync('/proc/net/sockstat', 'utf8')).slice(1).join('');
file('errors', '');
const fault = await measure(host.faultSeconds);
const { status, body } = await get('http://127.0.0.1:9741/v1/findings');
const found = status === 200 ? JSON.parse(body).findings.map(({ text }) => text) : [];
const warnings = fs
  .readFileSync(node.log, 'utf8')
  .split('\n')
  .filter((line) => /"level":"?(warn|error|[45]0)/.test(line));
console.log(
  JSON.stringify({
    given,
    sockets,
    rest,
    fault,
    found,
    warnings: warnings.slice(0, 5).map((line) => line.slice(0, 300)),
  }),
);
process.exit(0);
