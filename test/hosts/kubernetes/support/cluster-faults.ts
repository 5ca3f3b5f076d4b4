/** Faults of the services of the cluster. A function returns the repair, which may be called more than once. */
import { kubectl, run } from './kubectl.ts';
import { dropPackets, shellOn } from './machines.ts';

export type Repair = () => Promise<unknown>;

const serviceAddresses = '10.96.0.0/16';

function once(repair: Repair): Repair {
  let done: Promise<unknown> | undefined;
  return () => (done ??= repair());
}

export async function dropDns(machine: string): Promise<Repair> {
  return once(await dropPackets(machine, 'meta l4proto { tcp, udp } th dport 53'));
}

/** CoreDNS runs on node-1, so all pods lose this share of their queries. */
export async function loseDnsQueries(percent: number): Promise<Repair> {
  return once(await dropPackets('node-1', `udp dport 53 numgen random mod 100 lt ${percent}`));
}

export async function hangKubeProxy(machine: string): Promise<Repair> {
  await shellOn(machine, 'kill -STOP $(pidof kube-proxy)');
  return once(() => shellOn(machine, 'kill -CONT $(pidof kube-proxy)'));
}

/** Marks all free pod addresses of the machine `node-N` as used. */
export async function useUpPodAddresses(machine: string): Promise<Repair> {
  const address = `10.244.${machine.at(-1)}.$i`;
  await shellOn(
    machine,
    `cd /run/ipam/pods; for i in $(seq 2 254); do [ -e ${address} ] || echo used >${address}; done`,
  );
  return once(() => shellOn(machine, 'cd /run/ipam/pods; rm $(grep -lx used 10.*)'));
}

/** Raises the alarm of a full etcd, under which reads work and all writes fail. The tests run on the machine of etcd. */
export async function fillEtcd(): Promise<Repair> {
  const call = async (path: string, body: object): Promise<unknown> => {
    const answer = await fetch(`http://127.0.0.1:2379/v3/maintenance/${path}`, {
      method: 'POST',
      body: JSON.stringify(body),
    });
    if (!answer.ok) throw new Error(`etcd: ${await answer.text()}`);
    return answer.json();
  };
  const { header } = (await call('status', {})) as { readonly header: { readonly member_id: string } };
  const alarm = (action: string) => call('alarm', { action, alarm: 'NOSPACE', memberID: header.member_id });
  await alarm('ACTIVATE');
  return once(() => alarm('DEACTIVATE'));
}

/** Pods bypass the rules of kube-proxy, as if those rules were lost. */
export async function bypassKubeProxy(machine: string): Promise<Repair> {
  const rule = `PREROUTING -d ${serviceAddresses} -j ACCEPT`;
  await shellOn(machine, `iptables -t nat -I ${rule}`);
  // Otherwise the kube-proxy of the control plane would translate the addresses.
  const endDrop = await dropPackets(machine, `ip daddr ${serviceAddresses}`);
  return once(() => Promise.all([shellOn(machine, `iptables -t nat -D ${rule}`), endDrop()]));
}

export async function stopForwarding(machine: string): Promise<Repair> {
  await shellOn(machine, 'sysctl -w net.ipv4.ip_forward=0');
  return once(() => shellOn(machine, 'sysctl -w net.ipv4.ip_forward=1'));
}

/** The tests run on the control plane, where `link` is the interface of a machine, such as `machine3` or `machine*`. */
export async function blockApiServer(link: string, verdict: 'drop' | 'reject with tcp reset'): Promise<Repair> {
  const nft = async (script: string): Promise<void> => {
    const { status, stderr } = await run('nft', [script]);
    if (status !== 0) throw new Error(`nft ${script}: ${stderr}`);
  };
  const chain = 'add table ip fault; add chain ip fault f { type filter hook input priority -10; }';
  await nft(`${chain}; add rule ip fault f iifname "${link}" tcp dport 6443 ${verdict}`);
  return once(() => nft('delete table ip fault'));
}

export async function stopDeployments(namespace: string, ...selection: string[]): Promise<Repair> {
  const inNamespace = (...args: string[]) => kubectl(['--namespace', namespace, ...args]);
  // The other test files remove every machine but node-1, so the pods must return there.
  const patch = JSON.stringify({
    spec: { template: { spec: { nodeSelector: { 'kubernetes.io/hostname': 'node-1' } } } },
  });
  const names = (await inNamespace('get', 'deployments', ...selection, '--output', 'name')).trim().split('\n');
  await inNamespace('scale', ...names, '--replicas=0');
  await inNamespace('patch', ...names, '--patch', patch);
  return once(async () => {
    await inNamespace('scale', ...names, '--replicas=1');
    for (const name of names) await inNamespace('rollout', 'status', name, '--timeout=180s');
  });
}

/** Fills the disk of a machine up to this share of its size. There is no repair: remove the machine. */
export async function fillDisk(machine: string, share: number): Promise<void> {
  const missing = `df -B1 --output=used,avail /var/lib | awk 'NR == 2 { printf "%.0f", ($1 + $2) * ${share} - $1 }'`;
  await shellOn(machine, `bytes=$(${missing}); [ "$bytes" -le 0 ] || fallocate -l "$bytes" $(mktemp -p /var/lib)`);
}
