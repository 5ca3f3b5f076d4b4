import { expect, it } from 'vitest';
import { faresAsIntended, harmOf, type Visit } from './harm.ts';

type Answer = Partial<Pick<Visit, 'status' | 'durationMs'>>;

/** Returns 40 visits of each of three pages. Page 2 is a form that usually redirects. */
function visitsWith(answerOf: (page: number, index: number) => Answer | false = () => false): Visit[] {
  return [0, 1, 2].flatMap((page) =>
    Array.from({ length: 40 }, (_, index) => ({
      atMs: index,
      site: 1,
      page,
      status: page === 2 ? 302 : 200,
      durationMs: 50,
      ...answerOf(page, index),
    })),
  );
}

const error = { status: 500 };

it.each<[string, Parameters<typeof visitsWith>[0], string]>([
  ['nothing changes', undefined, 'none'],
  ['a restart fails one visit of each page', (_, index) => index === 7 && error, 'none'],
  ['no page answers', () => ({ status: 0, durationMs: 10_000 }), 'total'],
  ['only a static file still works', (page) => page !== 1 && error, 'total'],
  ['only the front page fails', (page) => page === 0 && error, 'partial'],
  ['only the front page works', (page) => page !== 0 && error, 'partial'],
  ['only the form fails', (page) => page === 2 && error, 'partial'],
  ['a page is lost', (page) => page === 1 && { status: 404 }, 'partial'],
  ['two of three replicas fail', (_, index) => index % 3 > 0 && error, 'partial'],
  ['every page fails now and then', (_, index) => index % 20 === 0 && error, 'partial'],
  ['every page takes 4 s', () => ({ durationMs: 4_000 }), 'partial'],
  ['every page takes half a second', () => ({ durationMs: 500 }), 'none'],
])('the extent of the harm is measured when %s', (_title, answerOf, extent) => {
  expect(harmOf(visitsWith(), visitsWith(answerOf)).extent).toBe(extent);
});

it('what a page did while it was healthy is no harm', () => {
  const usual = (page: number, index: number): Answer | false =>
    [index % 5 === 0 && error, error, { durationMs: 3_000 }][page] ?? false;
  const healthy = visitsWith(usual);
  expect(harmOf(healthy, healthy)).toMatchObject({ extent: 'none', visits: 80, failedVisits: 8, slowVisits: 0 });
  const worse = visitsWith((page, index) => (page === 0 && index < 28 ? error : usual(page, index)));
  expect(harmOf(healthy, worse).extent).toBe('partial');
});

it('a fault is staged if it harms anybody, and an ordinary act if the front page mostly works', () => {
  const harmWith = (failingPage: number) =>
    harmOf(
      visitsWith(),
      visitsWith((page) => page === failingPage && error),
    );
  const harms = [harmWith(-1), harmWith(2), harmWith(0)];
  expect(harms.map((harm) => faresAsIntended(harm, true, false))).toEqual([false, true, true]);
  expect(harms.map((harm) => faresAsIntended(harm, true, true))).toEqual([true, true, true]);
  expect(harms.map((harm) => faresAsIntended(harm, false, false))).toEqual([true, true, false]);
});
