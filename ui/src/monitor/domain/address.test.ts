import { expect, it } from 'vitest';
import { formatQuery, parseQuery } from '../../domain/page-url.ts';
import { monitorAddress } from './address.ts';

const noFields = { incident: null, when: null, action: null, service: null, namespace: null };

it('an address keeps the fields of the monitor, each at its place', () => {
  const query =
    '?node=db-1&incident=3fa2c41d-1798272000&search=x&namespace=shop&when=last+night&action=acknowledge&service=Cluster+DNS&sort=-cpu';
  const state = parseQuery(query, monitorAddress);
  expect(state.fields).toEqual({
    incident: '3fa2c41d-1798272000',
    when: 'last night',
    action: 'acknowledge',
    service: 'Cluster DNS',
    namespace: 'shop',
  });
  expect(formatQuery(state, monitorAddress)).toBe(query);
});

it('invalid fields of the monitor are ignored', () => {
  expect(parseQuery('?incident=../x&namespace=a/b&action=acknowledge', monitorAddress).fields).toEqual(noFields);
});

it('a link to the settings may name an action', () => {
  expect(parseQuery('?page=settings&action=add-check', monitorAddress)).toMatchObject({
    page: 'settings',
    fields: { action: 'add-check' },
  });
});
