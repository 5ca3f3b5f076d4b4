/** Requests about expectations. Only the types of the routes are imported, so that their schemas stay out of the page. */
import type { monitorRoutes } from '@starling/monitor/api';
import type { CoverageResponse, ExpectationsResponse } from '@starling/monitor/api';
import { request, urlOf } from '../../api/rest.ts';

type Routes = typeof monitorRoutes;

const listPath: Routes['listExpectations']['path'] = '/v1/expectations';
const retirePath: Routes['retireExpectation']['path'] = '/v1/expectations/retire';
const coveragePath: Routes['getCoverage']['path'] = '/v1/coverage';

export const fetchCoverage = (from: string | null): Promise<CoverageResponse> => request(urlOf(coveragePath, from));
/** @param node null for all nodes */
export const fetchExpectations = (node: string | null, from: string | null): Promise<ExpectationsResponse> =>
  request(urlOf(listPath, from, node === null ? {} : { node }));
export const requestRetirement = (node: string, what: string, from: string | null): Promise<ExpectationsResponse> =>
  request(urlOf(retirePath, from, { node, what }), 'POST');
