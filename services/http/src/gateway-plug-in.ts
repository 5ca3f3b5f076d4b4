/** What a gateway knows of a plug-in. The types lie here, because a plug-in does not import the gateway. */
import type { IncomingMessage } from 'node:http';
import type { ApiDescription, NodesResponse } from '@starling/contract';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';

export interface GatewayPlugIn {
  /** The gateway checks and forwards the requests to these routes. The paths in `gatewayPaths` may take POST requests. */
  readonly api: ApiDescription;
  /** Serves the paths in `api.gatewayPaths`. The checks of origin and token apply to them. */
  addRoutes(app: FastifyInstance, gateway: PlugInGateway): void;
  /** Returns true if the policy editor, which listens on the socket `editorPath`, accepts edits now. */
  hasEditor(editorPath: string | null | undefined): boolean;
  /** Returns the plug-in's fields for one side of a network partition. `view` matches `api.schemas.nodesResponse`. */
  describeSide(view: NodesResponse, isAliveEverywhere: (id: string) => boolean): object;
}

/** What the routes of a plug-in may use of the gateway. */
export interface PlugInGateway {
  /** The socket of the policy editor; absent if the gateway must not use an editor. */
  readonly editorPath: string | null | undefined;
  /** How long the gateway waits for the result of a POST request. */
  readonly actionTimeoutMs: number;
  /** Returns the schema of a route with these query parameters, plus `target`, which selects the answering node. */
  schemaWithTarget(query: object): object;
  /** Returns the node that answers the request. @throws ProblemError */
  nodeOf(request: FastifyRequest): AskedNode;
  /** Sends the answer of a node to the client. */
  passOn(answer: IncomingMessage, reply: FastifyReply): FastifyReply;
}

export interface AskedNode {
  readonly name: string;
  /** Resolves to the parsed answer, or to null without an answer. */
  read(path: string): Promise<unknown>;
  /** Resolves when the node has begun its answer. A POST request has the client's idempotency key. @throws ProblemError */
  ask(path: string, method: 'GET' | 'POST'): Promise<IncomingMessage>;
}
