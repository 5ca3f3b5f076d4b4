import { homedir } from 'node:os';
import { it } from 'vitest';
import { hasQuic } from '../../support/transport-endpoint.ts';
import { expectMixedNetwork, timeout } from './other-platform.ts';

/** A program that runs Node.js for arm64, such as an emulator. */
const arm64Node = process.env['STARLING_TEST_ARM64_NODE'] ?? '';

it.skipIf(!hasQuic || arm64Node === '')('a node for arm64 joins over TCP', { timeout }, () =>
  expectMixedNetwork({ node: arm64Node, settings: { HOME: homedir() } }),
);
