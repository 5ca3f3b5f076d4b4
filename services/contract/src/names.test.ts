import { hostName, isLoopbackName } from '@starling/runtime/basics';
import { describe, expect, it } from 'vitest';
import { soleUri } from './names.ts';

describe('soleUri', () => {
  it.each([
    ['URI:spiffe://starling/shared', 'spiffe://starling/shared'],
    ['DNS:a.example, URI:spiffe://starling/leaf/a, IP Address:127.0.0.1', 'spiffe://starling/leaf/a'],
    ['DNS:a.example', null],
    ['URI:spiffe://starling/leaf/a, URI:spiffe://starling/leaf/b', null],
    ['DNS:"x, URI:spiffe://starling/leaf/a, y"', null],
    [undefined, null],
  ])('returns for %s: %s', (names, uri) => expect(soleUri(names)).toBe(uri));
});

describe('hostName', () => {
  it.each([
    ['localhost:8080', 'localhost'],
    ['[::1]:8080', '::1'],
    ['Example.ORG', 'example.org'],
    ['127.0.0.1', '127.0.0.1'],
    ['a@b', null],
    ['a/b', null],
    ['', null],
    [undefined, null],
  ])('returns for %s: %s', (authority, name) => expect(hostName(authority)).toBe(name));
});

describe('isLoopbackName', () => {
  it.each([
    ['localhost', true],
    ['127.0.0.53', true],
    ['::1', true],
    ['127.0.0.1.example.org', false],
    ['localhost.example.org', false],
    ['0.0.0.0', false],
  ])('returns for %s: %s', (name, loopback) => expect(isLoopbackName(name)).toBe(loopback));
});
