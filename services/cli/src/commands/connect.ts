/** `starling connect`: stores the gateway that all later commands ask. */
import { text as readAll } from 'node:stream/consumers';
import { hostName, isLoopbackName, paths, schemas, type Session } from '@starling/contract';
import { defineCommand } from '../command.ts';
import { fetchFrom, readGatewayAddress, useGateway } from '../gateway-client.ts';
import { OperatorFolder, operatorFlags } from '../hosts/operator-folder.ts';
import { readRemoteToken } from '../hosts/ssh.ts';
import { givenCredentials, readSecretFile, tokenPattern } from '../proxy-login.ts';
import { saveGateway } from '../saved-gateway.ts';
import { jsonFlag, printResult } from '../terminal.ts';
import { CommandError, commandExitCodes, UsageError } from '../usage.ts';

const localGateway = 'http://127.0.0.1:8080';

export const connect = defineCommand({
  name: 'connect',
  group: 'Machines',
  summary: 'store the gateway and its token, so that commands need no --url',
  details: 'A demo that runs in the working directory is still asked first.',
  examples: ['connect --ssh root@web-1', 'connect https://monitor.example.org --token-file token', 'connect none'],
  arguments: { address: { help: `the gateway, or "none" to remove it; with --ssh, ${localGateway} by default` } },
  flags: {
    ssh: { value: 'destination', help: 'reach the gateway through ssh to its host, and read its token there' },
    'token-file': { value: 'file', help: 'a file with the token of the gateway; "-" reads standard input' },
    ...operatorFlags,
    ...jsonFlag,
  },
  async run({ address, ssh, 'token-file': tokenFile, dir, json }): Promise<number> {
    const folder = new OperatorFolder(dir);
    if (address === undefined && ssh === undefined) throw new UsageError('connect needs an address, or --ssh.');
    if (address === 'none') {
      saveGateway(folder, null);
      printResult(json, { url: null, ssh: null, lacksToken: false }, 'No gateway is stored now.\n');
      return commandExitCodes.done;
    }
    const url = readGatewayAddress(address ?? localGateway);
    const given = givenCredentials(url);
    const token =
      tokenFile === undefined
        ? (given.token ?? (ssh === undefined ? undefined : await readRemoteToken(ssh)))
        : await readToken(tokenFile);
    const gateway = { url, ssh, token, login: given.login };
    const hasSecret = token !== undefined || given.login !== undefined;
    if (hasSecret && ssh === undefined && isPlainRemoteUrl(url))
      process.stderr.write(
        `Warning: ${url} has no TLS, so anybody on the way can read the token or password. Prefer --ssh or https://.\n`,
      );
    useGateway(gateway);
    const session = await fetchFrom<Session>(url, paths.session, schemas.session);
    const lacksToken = session.tokenScope !== 'none' && !session.isSignedIn;
    if (lacksToken && token !== undefined)
      throw new CommandError('This is not the token of this gateway. Nothing was stored.');
    saveGateway(folder, gateway);
    const route = ssh === undefined ? url : `${url} on ${ssh}`;
    const advice = lacksToken ? 'The gateway has a token. To store it, repeat this command with --token-file.\n' : '';
    printResult(json, { url, ssh: ssh ?? null, lacksToken }, `Commands now ask ${route}.\n${advice}`);
    return commandExitCodes.done;
  },
});

function isPlainRemoteUrl(url: string): boolean {
  const { protocol, host } = new URL(url);
  return protocol === 'http:' && !isLoopbackName(hostName(host) ?? '');
}

async function readToken(file: string): Promise<string> {
  if (file !== '-') return readSecretFile('--token-file', file, tokenPattern, 'the token');
  const token = (await readAll(process.stdin)).trim();
  if (!tokenPattern.test(token)) throw new CommandError('Standard input must hold only the token.');
  return token;
}
