/** The dashboard about the machines. Its first screen says whether anything is wrong, and where. */
import { BigValueGraphMode } from '@grafana/grafana-foundation-sdk/common';
import {
  type DashboardBuilder,
  ThresholdsConfigBuilder,
  ThresholdsMode,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder, PromQueryFormat } from '@grafana/grafana-foundation-sdk/prometheus';
import { PanelBuilder as StatBuilder } from '@grafana/grafana-foundation-sdk/stat';
import { PanelBuilder as TableBuilder } from '@grafana/grafana-foundation-sdk/table';
import { chart, datasource, labelVariable, newDashboard, row } from './builders.ts';

const network = 'job="$job"';
const machines = `${network},node=~"$machine"`;

export function fleetDashboard(): DashboardBuilder {
  const cpu = byMachine(`system_cpu_utilization_ratio{${machines}}`);
  const memory = byMachine(`system_memory_utilization_ratio{${machines}}`);
  const fileSystems = byMachine(`system_filesystem_utilization_ratio{${machines}}`, 'system_filesystem_mountpoint');
  const absent = `max by (node, state) (starling_node_state{${machines},state!="alive"}) == 1`;
  return newDashboard('Starling', 'starling')
    .withVariable(labelVariable('zone', 'Zone', `starling_node_info{${network}}`, 'zone'))
    .withVariable(labelVariable('machine', 'Machine', `starling_node_info{${network},zone=~"$zone"}`, 'node'))
    .withPanel(figure(1, 'Machines that report', `count(max by (id) (starling_node_info{${machines}}))`, 'text'))
    .withPanel(figure(2, 'Machines that do not', countOf(absent, 'starling_node_state'), 'green', [1, 'red']))
    .withPanel(figure(3, 'Critical incidents', countOfIncidents('critical'), 'green', [1, 'red']))
    .withPanel(figure(4, 'Warnings', countOfIncidents('warning'), 'green', [1, 'orange']))
    .withPanel(figure(5, 'Fullest memory', `max(${memory})`, 'green', [0.9, 'orange']).unit('percentunit'))
    .withPanel(figure(6, 'Fullest file system', `max(${fileSystems})`, 'green', [0.9, 'orange']).unit('percentunit'))
    .withPanel(
      table(7, 'Findings', `max by (severity, summary, problem, role, quiet) (starling_finding{${machines}})`)
        .description('Quiet and silenced findings raise no alert')
        .span(16),
    )
    .withPanel(
      table(8, 'Machines that do not report', absent).description('Needs a scrape of /metrics/network').span(8),
    )
    .withPanel(chart(9, 'CPU utilization', 'percentunit', { '{{node}}': cpu }))
    .withPanel(
      chart(10, 'Memory utilization', 'percentunit', { '{{node}}': memory }).description(
        'Without caches that the kernel can free',
      ),
    )
    .withPanel(chart(11, 'File systems', 'percentunit', { '{{node}} {{system_filesystem_mountpoint}}': fileSystems }))
    .withRow(row(12, 'Checks'))
    .withPanel(
      chart(13, 'Checks that pass', 'short', {
        '{{check}}': `min by (check) (starling_check_up{${network}})`,
        '{{check}}: share of probers': `avg by (check) (starling_check_probe_success{${network}})`,
      }).description('1 if a check passes, 0 if it is down'),
    )
    .withPanel(
      chart(14, 'Duration of checks', 's', {
        '{{check}}': `max by (check) (starling_check_probe_duration_seconds{${network}})`,
      }),
    )
    .withPanel(
      chart(15, 'Certificates valid for', 's', {
        '{{check}}': `min by (check) (starling_check_certificate_not_after_timestamp_seconds{${network}}) - time()`,
      }),
    )
    .withPanel(
      chart(16, 'Slow and unreliable checks', 'short', {
        '{{check}}: slow': `max by (check) (starling_check_slow{${network}})`,
        '{{check}}: unreliable': `max by (check) (starling_check_unreliable{${network}})`,
      }),
    )
    .withPanel(
      chart(17, 'Availability of checks', 'percentunit', {
        '{{check}}: day': `min by (check) (starling_check_day_availability_ratio{${network}})`,
        '{{check}}: month': `min by (check) (starling_check_month_availability_ratio{${network}})`,
        '{{check}}: year': `min by (check) (starling_check_year_availability_ratio{${network}})`,
      }),
    )
    .withPanel(
      chart(18, 'Mean duration of checks', 's', {
        '{{check}}: day': `max by (check) (starling_check_day_duration_seconds{${network}})`,
        '{{check}}: month': `max by (check) (starling_check_month_duration_seconds{${network}})`,
        '{{check}}: year': `max by (check) (starling_check_year_duration_seconds{${network}})`,
      }),
    )
    .withRow(row(19, 'Traffic and pressure'))
    .withPanel(
      chart(20, 'Disk traffic', 'Bps', {
        '{{node}} {{disk_io_direction}}': byMachine(rateOf('system_disk_io_bytes_total'), 'disk_io_direction'),
      }),
    )
    .withPanel(
      chart(21, 'Network traffic', 'Bps', {
        '{{node}} {{network_io_direction}}': byMachine(rateOf('system_network_io_bytes_total'), 'network_io_direction'),
      }),
    )
    .withPanel(
      chart(22, 'Pressure', 'percentunit', {
        '{{node}} CPU': byMachine(rateOf('starling_pressure_cpu_some_seconds_total')),
        '{{node}} memory': byMachine(rateOf('starling_pressure_memory_some_seconds_total')),
        '{{node}} disk': byMachine(rateOf('starling_pressure_io_some_seconds_total')),
      }).description('Share of time in which some tasks waited for the resource'),
    )
    .withRow(row(23, 'Links between the machines'))
    .withPanel(
      chart(24, 'Loss by machine', 'percentunit', {
        '{{node}}': byMachine(`starling_network_loss_ratio{${machines}}`),
      }).span(12),
    )
    .withPanel(
      chart(25, 'Round trip by machine', 's', {
        '{{node}}': byMachine(`starling_network_round_trip_seconds{${machines}}`),
      }).span(12),
    )
    .withPanel(
      chart(26, 'Loss between zones', 'percentunit', betweenZones('starling_network_zone_loss_ratio')).span(12),
    )
    .withPanel(
      chart(27, 'Round trip between zones', 's', betweenZones('starling_network_zone_round_trip_seconds')).span(12),
    )
    .withRow(row(28, 'Findings over time'))
    .withPanel(
      chart(29, 'Number of findings', 'short', {
        '{{severity}}': `count by (severity) (max by (id, problem, severity) (starling_finding{${machines},quiet="false"}))`,
        omitted: `max(starling_findings_omitted{${network}})`,
      })
        .description('Omitted findings are only in /metrics/network')
        .span(24),
    );
}

function inZones(series: string): string {
  return `${series} * on (id) group_left (zone) max by (id, zone) (starling_node_info{${network},zone=~"$zone"})`;
}

/** The maximum counts a machine once, even if two jobs scrape it. */
function byMachine(series: string, ...labels: string[]): string {
  return `max by (${['node', ...labels].join(', ')}) (${inZones(series)})`;
}

function betweenZones(metric: string): Record<string, string> {
  const expression = `avg by (zone, starling_peer_zone) (${inZones(`${metric}{${machines}}`)})`;
  return { '{{zone}} to {{starling_peer_zone}}': expression };
}

/** Values of other machines have no time stamp, so a shorter range would be inexact. */
function rateOf(metric: string): string {
  return `rate(${metric}{${machines}}[5m])`;
}

/** The result is 0 only while `proof` is scraped. Without data, the figure must not look like good news. */
function countOf(series: string, proof: string): string {
  return `count(${series}) or 0 * count(${proof}{${network}})`;
}

/**
 * Counts each incident once, under its worst severity. The count uses the findings, because `/metrics` has no
 * `starling_incident`. A finding without the label `incident` is an incident of its own.
 */
function countOfIncidents(severity: 'critical' | 'warning'): string {
  const incidentsWith = (wanted: string): string => {
    const selector = `${machines},quiet="false",severity="${wanted}"`;
    return `(max by (incident) (starling_finding{${selector},incident!=""}) or max by (id, problem) (starling_finding{${selector},incident=""}))`;
  };
  const critical = incidentsWith('critical');
  const incidents = severity === 'critical' ? critical : `${incidentsWith(severity)} unless ${critical}`;
  return countOf(incidents, 'starling_findings_omitted');
}

function figure(
  id: number,
  title: string,
  expression: string,
  color: string,
  ...limits: [number, string][]
): StatBuilder {
  // Grafana draws "No data" in the color of the first step, which therefore is neutral.
  const steps = [
    { value: null, color: 'text' },
    { value: 0, color },
    ...limits.map(([value, above]) => ({ value, color: above })),
  ];
  return new StatBuilder()
    .id(id)
    .title(title)
    .datasource(datasource)
    .graphMode(BigValueGraphMode.None)
    .thresholds(new ThresholdsConfigBuilder().mode(ThresholdsMode.Absolute).steps(steps))
    .span(4)
    .height(4)
    .withTarget(new DataqueryBuilder().refId('A').expr(expression).instant());
}

function table(id: number, title: string, expression: string): TableBuilder {
  return new TableBuilder()
    .id(id)
    .title(title)
    .datasource(datasource)
    .noValue('None')
    .height(7)
    .withTransformation({ id: 'organize', options: { excludeByName: { Time: true, Value: true } } })
    .withTarget(new DataqueryBuilder().refId('A').expr(expression).instant().format(PromQueryFormat.Table));
}
