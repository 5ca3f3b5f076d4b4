/**
 * The parts that both Grafana dashboards share. The Grafana Foundation SDK keeps the JSON valid for Grafana's schema.
 *
 * The chart replaces the words "job" and "instance" with "namespace" and "pod", in queries and in texts alike.
 *
 * Links and alerts in Grafana name a panel by its id. A panel therefore keeps its id when it moves or gets another title, and
 * a new panel takes a number that its dashboard has never used.
 */
import {
  DashboardBuilder,
  DashboardCursorSync,
  DashboardLinkBuilder,
  DashboardLinkType,
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  RowBuilder,
  VariableRefresh,
  VariableSort,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder as TimeSeriesBuilder } from '@grafana/grafana-foundation-sdk/timeseries';

export const datasource = { type: 'prometheus', uid: '${datasource}' };

/** Returns a dashboard with the variables `datasource` and `job`, and a link to the other dashboard. */
export function newDashboard(title: string, uid: string): DashboardBuilder {
  const link = new DashboardLinkBuilder('Starling')
    .type(DashboardLinkType.Dashboards)
    .tags(['starling'])
    .keepTime(true);
  return new DashboardBuilder(title)
    .uid(uid)
    .tags(['starling'])
    .editable()
    .refresh('30s')
    .time({ from: 'now-1h', to: 'now' })
    .tooltip(DashboardCursorSync.Crosshair)
    .link(link)
    .withVariable(new DatasourceVariableBuilder('datasource').label('Prometheus').type('prometheus'))
    .withVariable(queryVariable('job', 'Job', 'label_values(starling_node_info, job)'));
}

/** Returns a variable that selects any number of values of a label, and all values at first. */
export function labelVariable(name: string, title: string, series: string, label: string): QueryVariableBuilder {
  return queryVariable(name, title, `label_values(${series}, ${label})`)
    .multi(true)
    .includeAll(true)
    .allValue('.*')
    .current({ text: 'All', value: '$__all' });
}

export function row(id: number, title: string): RowBuilder {
  return new RowBuilder(title).id(id);
}

/** Returns a chart of a third of the screen's width. The keys of `queries` are the legends. */
export function chart(
  id: number,
  title: string,
  unit: string,
  queries: Readonly<Record<string, string>>,
): TimeSeriesBuilder {
  const targets = Object.entries(queries).map(([legend, expression], index) =>
    new DataqueryBuilder()
      .refId(String.fromCodePoint(65 + index))
      .expr(expression)
      .legendFormat(legend),
  );
  return new TimeSeriesBuilder()
    .id(id)
    .title(title)
    .datasource(datasource)
    .unit(unit)
    .axisSoftMin(0)
    .span(8)
    .height(8)
    .targets(targets);
}

function queryVariable(name: string, title: string, query: string): QueryVariableBuilder {
  return new QueryVariableBuilder(name)
    .label(title)
    .datasource(datasource)
    .query(query)
    .refresh(VariableRefresh.OnTimeRangeChanged)
    .sort(VariableSort.AlphabeticalAsc);
}
