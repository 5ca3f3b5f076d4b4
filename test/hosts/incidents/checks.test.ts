import { expect, it } from 'vitest';
import { isInstalled } from '../../support/installed.mjs';
import { canMakeNamespaces } from './fleet/namespace.ts';
import { startNginx } from './fleet/nginx.ts';
import { startPolicyFleet } from './fleet/policy.ts';

const hub = '198.18.0.254';
const dayMs = 86_400_000;

it.skipIf(!canMakeNamespaces || !isInstalled('nginx'))(
  'each broken nginx is one message although a prober dies, and a firewall or a missing machine adds none',
  async ({ annotate }) => {
    const { fleet, apply, untilChecks } = await startPolicyFleet({
      hosts: 6,
      senders: [1, 2],
      prepare: ({ name, settings }) => {
        settings['STARLING_LABELS'] = `zone=zone-${'abc'[(Number(name.at(-1)) - 1) % 3]}`;
        // The test lists the typed checks, and nginx would add an entrance.
        settings['STARLING_ENTRANCES'] = 'off';
        settings['STARLING_CHECKS_CA_FILE'] = `${settings['STARLING_TRUST_DIR']}/ca.crt`;
      },
    });
    const [dead, hung, wrong] = await Promise.all([81, 82, 83, 84].map((port) => startNginx(fleet.hub, port)));
    const notAfter = new Date(Date.now() - 2 * dayMs);
    const expired = await fleet.authority.issue([], {
      ips: [hub],
      notBefore: new Date(Date.now() - 90 * dayMs),
      notAfter,
    });
    await startNginx(fleet.hub, 443, expired);
    // Host 6 dies. It probes every check for zone-c, and it runs the service "intranet".
    const victim = fleet.host(6);
    await startNginx(victim.namespace, 80);
    const check = (url: string) => ({
      url,
      contains: 'ok',
      on: { name: ['host-1', 'host-2', 'host-4', 'host-5', 'host-6'] },
    });
    await apply({
      checks: {
        dead: check(`http://${hub}:81`),
        hung: check(`http://${hub}:82`),
        wrong: check(`http://${hub}:83`),
        walled: check(`http://${hub}:84`),
        intranet: check(`http://${victim.address}`),
        old: check(`https://${hub}`),
      },
    });
    const { checks } = await untilChecks([
      ...Array<string>(5).fill('up from 3 of 3 machines'),
      'down from 3 of 3 machines',
    ]);
    await fleet.untilMessage(new RegExp(`^old\\b.*certificate expired on ${notAfter.toISOString().slice(0, 10)}`));

    const walledProber = fleet.hosts.find(({ name }) => name === checks[3]?.places[1]?.name);
    const firewall = `table ip wall { chain out { type filter hook output priority 0; tcp dport 84 drop; }; }`;
    await walledProber?.namespace.run(`echo '${firewall}' | nft -f -`);
    dead?.process.kill('SIGKILL');
    hung?.process.kill('SIGSTOP');
    wrong?.startMaintenance();
    const brokenAtMs = Date.now();
    await victim.powerOff();
    for (const text of [/dead\b.*connection refused/, /hung\b.*no HTTP status within 5s/, /wrong\b.*HTTP status 503/])
      await fleet.untilMessage(text);
    await annotate(`The last message came ${Math.round((Date.now() - brokenAtMs) / 1_000)} s after the faults.`);

    const sentences = async () => (await fleet.view())?.findings?.map(({ sentence }) => sentence).join('\n');
    // A partial failure is shown only after the other probers have had 90 s to probe again.
    await expect
      .poll(sentences, { timeout: 150_000 })
      .toMatch(/^walled: fails only from .*zone-b: no connection within 5s/m);
    await expect.poll(sentences, { timeout: 60_000 }).toMatch(/^intranet: down /m);
    await fleet.finalTexts();
    const announced = fleet.messages.flatMap(({ status, findings }) =>
      findings.map(({ name, role }) => `${name} ${status} as ${role}`),
    );
    // The webhook is for programs, so it also gets the service of the missing machine, as a victim of that machine.
    expect(announced.sort()).toEqual([
      'dead begun as cause',
      'host-6 begun as cause',
      'hung begun as cause',
      'intranet begun as affected',
      'old begun as cause',
      'wrong begun as cause',
    ]);
  },
);
