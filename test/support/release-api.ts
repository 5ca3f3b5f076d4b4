/**
 * A strict Kubernetes API server with one release of the chart, as a program's pod meets it: TLS, the pod's token, the role
 * of the programs, the admission policy, cert-manager and the garbage collector. The pod is shop/orders-1, and the release is
 * watch/starling.
 */
import 'reflect-metadata';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { Pkcs10CertificateRequest } from '@peculiar/x509';
import { createTestAuthority, type TestAuthority, urisOf } from './authority.ts';

interface Metadata {
  readonly name: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly { apiVersion: string; kind: string; name: string; uid: string }[];
}

interface CertificateRequest {
  readonly metadata: Metadata;
  readonly spec: { readonly request: string; readonly issuerRef: { readonly name: string } };
}

type RootName = 'a' | 'b';
type Answer = readonly [status: number, body: object];

export const release = { namespace: 'watch', release: 'starling' };
const mapName = 'starling-programs';
const corePath = '/api/v1/namespaces/watch';
const requestsPath = '/apis/cert-manager.io/v1/namespaces/watch/certificaterequests';

const failure = (code: number, message: string): Answer => [code, { kind: 'Status', status: 'Failure', code, message }];
const forbidden = failure(403, 'User "system:serviceaccount:shop:orders" cannot do that in the namespace "watch"');
const notFound = (name: string): Answer => failure(404, `"${name}" not found`);

export class ReleaseApi {
  /** Has the files of the pod's service account. */
  readonly folder = mkdtempSync(join(tmpdir(), 'starling-account-'));
  readonly authorities: Readonly<Record<RootName, TestAuthority>>;
  readonly certificateRequests = new Map<string, CertificateRequest>();
  /** Every answered call, such as `GET /api/v1/namespaces/watch/secrets/starling-anchor-a 200`. */
  readonly calls: string[] = [];
  /** The defaults that the release gives to a program. */
  options: object = { cluster: 'starling', listen: '127.0.0.1:0', seeds: [] };
  /** The roots whose anchors cert-manager has made. */
  anchors: RootName[] = ['a', 'b'];
  /** The root whose issuer the admission policy allows. */
  admittedSigner: RootName = 'a';
  /** The roots whose issuers sign. */
  workingSigners: RootName[] = ['a', 'b'];
  /** The data of a ConfigMap with further roots. */
  trustMap: Record<string, string> | null = null;
  /** False for the role of the chart of 0.10.0. */
  allowsWatch = true;
  /** So many further calls get the status 429. */
  busyCalls = 0;
  readonly #server: Server;
  readonly #watches = new Set<ServerResponse>();
  #token = '';
  #version = 100;
  #map: { readonly metadata: Metadata; readonly data: object; readonly roots: readonly RootName[] } | null = null;

  private constructor(server: Server, authorities: ReleaseApi['authorities']) {
    this.#server = server;
    this.authorities = authorities;
    this.renewToken();
  }

  /** The release is not installed yet. */
  static async start(): Promise<ReleaseApi> {
    const cluster = await createTestAuthority('Test cluster');
    const server = createServer(await cluster.issue([], { ips: ['127.0.0.1'] }));
    const api = new ReleaseApi(server, { a: await createTestAuthority('a'), b: await createTestAuthority('b') });
    writeFileSync(join(api.folder, 'ca.crt'), cluster.root);
    server.on('request', (request, response) => void api.#serve(request, response).catch(() => response.destroy()));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return api;
  }

  get variables(): Record<string, string> {
    const { address, port } = this.#server.address() as AddressInfo;
    return { KUBERNETES_SERVICE_HOST: address, KUBERNETES_SERVICE_PORT: String(port) };
  }

  get watches(): number {
    return this.#watches.size;
  }

  /** The earlier token is no longer accepted. */
  renewToken(): void {
    const own = { namespace: 'shop', pod: { name: 'orders-1', uid: 'uid-1' }, serviceaccount: { name: 'orders' } };
    const claims = Buffer.from(JSON.stringify({ jti: randomUUID(), 'kubernetes.io': own }));
    this.#token = `e30.${claims.toString('base64url')}.signature`;
    writeFileSync(join(this.folder, 'token'), this.#token);
  }

  /** Installs or upgrades the ConfigMap and the role. The admission policy follows `admittedSigner`. */
  apply(roots: readonly RootName[] = ['a'], signer: RootName = 'a'): void {
    const settings = {
      options: this.options,
      issuer: { group: 'cert-manager.io', kind: 'Issuer', name: `starling-ca-${signer}` },
      durationS: 3_600,
      commonName: '',
      anchors: roots.map((root) => `starling-anchor-${root}`),
      trustMaps: this.trustMap === null ? [] : ['starling-trust'],
    };
    const uid = this.#map?.metadata.uid ?? randomUUID();
    const metadata = { name: mapName, uid, resourceVersion: String(++this.#version) };
    this.#map = { metadata, data: { 'starling.json': JSON.stringify(settings) }, roots };
    for (const watch of this.#watches) this.#sendEvent(watch, 'MODIFIED');
  }

  uninstall(): void {
    if (this.#map === null) return;
    const { metadata: map } = this.#map;
    this.#map = { ...this.#map, metadata: { ...map, resourceVersion: String(++this.#version) } };
    for (const watch of this.#watches) this.#sendEvent(watch, 'DELETED');
    this.#map = null;
    for (const [name, { metadata }] of this.certificateRequests) {
      const [owner] = metadata.ownerReferences ?? [];
      const isOwned = owner?.apiVersion === 'v1' && owner.kind === 'ConfigMap' && owner.name === map.name;
      if (isOwned && owner.uid === map.uid) this.certificateRequests.delete(name);
    }
  }

  close(): void {
    this.#server.closeAllConnections();
    this.#server.close();
    rmSync(this.folder, { recursive: true, force: true });
  }

  #sendEvent(watch: ServerResponse, type: string): void {
    watch.write(`${JSON.stringify({ type, object: { metadata: this.#map?.metadata, data: this.#map?.data } })}\n`);
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const url = new URL(request.url ?? '', 'https://api');
    const body = await text(request);
    const answer = this.#refusal(request) ?? (await this.#answer(request, url, body));
    const [status, object] = answer === 'watch' ? [200, null] : answer;
    this.calls.push(`${request.method} ${url.pathname} ${status}`);
    response.writeHead(status, { 'content-type': 'application/json', ...(status === 429 && { 'retry-after': '3' }) });
    if (object !== null) return void response.end(JSON.stringify(object));
    this.#watches.add(response);
    response.on('close', () => this.#watches.delete(response));
    this.#sendEvent(response, 'ADDED');
  }

  #refusal({ headers }: IncomingMessage): Answer | null {
    if (headers.authorization !== `Bearer ${this.#token}`) return failure(401, 'Unauthorized');
    if (this.busyCalls === 0) return this.#map === null ? forbidden : null;
    this.busyCalls -= 1;
    return failure(429, 'Too many requests, please try again later.');
  }

  async #answer({ method, headers }: IncomingMessage, url: URL, body: string): Promise<Answer | 'watch'> {
    const { pathname: path, searchParams: query } = url;
    if (method === 'GET' && path.startsWith(corePath)) return this.#read(path.slice(corePath.length), query);
    if (method === 'GET' && path === requestsPath) return this.#list(query.get('labelSelector') ?? '');
    if (method === 'POST' && path === requestsPath)
      return headers['content-type'] === 'application/json' ? this.#create(JSON.parse(body)) : failure(415, 'no JSON');
    if (!path.startsWith(`${requestsPath}/`)) return forbidden;
    const name = path.slice(requestsPath.length + 1);
    const found = this.certificateRequests.get(name);
    if (found === undefined) return notFound(name);
    if (method === 'GET') return [200, { ...found, status: await this.#statusOf(found) }];
    if (method !== 'DELETE') return forbidden;
    this.certificateRequests.delete(name);
    return [200, { kind: 'Status', status: 'Success' }];
  }

  /** The role names each object, so a watch must select the ConfigMap by its name. */
  #read(path: string, query: URLSearchParams): Answer | 'watch' {
    const isWatch = query.get('watch') === 'true' && query.get('fieldSelector') === `metadata.name=${mapName}`;
    if (path === '/configmaps') return isWatch && this.allowsWatch ? 'watch' : forbidden;
    if (path === `/configmaps/${mapName}`) return [200, { metadata: this.#map?.metadata, data: this.#map?.data }];
    if (path === '/configmaps/starling-trust' && this.trustMap !== null) return [200, { data: this.trustMap }];
    const root = this.#map?.roots.find((name) => path === `/secrets/starling-anchor-${name}`);
    if (root === undefined) return forbidden;
    const name = `starling-anchor-${root}`;
    const data = { 'ca.crt': Buffer.from(this.authorities[root].root).toString('base64') };
    return this.anchors.includes(root) ? [200, { metadata: { name }, data }] : notFound(name);
  }

  #list(selector: string): Answer {
    const [label = '', value] = selector.split('=');
    const items = this.certificateRequests.values().filter(({ metadata }) => metadata.labels?.[label] === value);
    return [200, { items: items.toArray() }];
  }

  async #create(manifest: CertificateRequest): Promise<Answer> {
    const { metadata, spec } = manifest;
    const signingRequest = new Pkcs10CertificateRequest(Buffer.from(spec.request, 'base64').toString());
    if (!(await signingRequest.verify())) return failure(400, 'the signature of the signing request is wrong');
    const denial = (reason: string): Answer =>
      failure(403, `certificaterequests.cert-manager.io "${metadata.name}" is forbidden: ${reason}`);
    if (!/^shop\.orders-1-[a-z0-9]{1,16}$/.test(metadata.name)) return denial("the name must be the pod's own name");
    if (spec.issuerRef.name !== `starling-ca-${this.admittedSigner}`)
      return denial(`the issuer must be Issuer starling-ca-${this.admittedSigner}`);
    if (urisOf(signingRequest).join() !== 'spiffe://starling/program/shop.orders-1')
      return denial('the signing request must name only the pod that makes it');
    if (this.certificateRequests.has(metadata.name)) return failure(409, 'already exists');
    this.certificateRequests.set(metadata.name, manifest);
    return [201, manifest];
  }

  async #statusOf({ spec }: CertificateRequest): Promise<object | undefined> {
    const signer = this.workingSigners.find((root) => spec.issuerRef.name === `starling-ca-${root}`);
    if (signer === undefined) return undefined;
    const leaf = await this.authorities[signer].sign(Buffer.from(spec.request, 'base64').toString());
    const conditions = ['Approved', 'Ready'].map((type) => ({ type, status: 'True' }));
    return { conditions, certificate: Buffer.from(leaf).toString('base64') };
  }
}

/** Returns a script for `--require` that makes the API's folder the service account's folder of a process. */
export function mountScript({ folder }: ReleaseApi): string {
  return `
    const files = require('node:fs/promises');
    const { readFile } = files;
    const mounted = (path) => typeof path === 'string' ? path.replace('/var/run/secrets/kubernetes.io/serviceaccount', ${JSON.stringify(folder)}) : path;
    files.readFile = (path, ...rest) => readFile(mounted(path), ...rest);
    require('node:module').syncBuiltinESMExports();`;
}
