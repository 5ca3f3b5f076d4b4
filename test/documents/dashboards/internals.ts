/** The dashboard about Starling's own workings. A test requires a panel for every metric of node and gateway. */
import type { DashboardBuilder } from '@grafana/grafana-foundation-sdk/dashboard';
import { chart, labelVariable, newDashboard, row } from './builders.ts';

const instances = 'job="$job",instance=~"$instance"';
/** The scrape of the network has the process metrics of programs, which carry the label `id`. */
const ownProcesses = `${instances},id=""`;

export function internalsDashboard(): DashboardBuilder {
  return newDashboard('Starling internals', 'starling-internals')
    .withVariable(labelVariable('instance', 'Instance', 'starling_build_info{job="$job"}', 'instance'))
    .withRow(row(1, 'Network'))
    .withPanel(
      chart(2, 'Nodes by state', 'short', {
        '{{state}}': `max by (state) (starling_members{${instances}})`,
      }).description('As seen by the node that knows most'),
    )
    .withPanel(
      chart(3, 'Agreement', 'short', {
        'different views': `max(starling_views{${instances}})`,
        'nodes that agree with the most isolated one': `min(starling_view_agreeing_nodes{${instances}})`,
        'nodes compared': `max(starling_view_nodes{${instances}})`,
      }).description('A healthy network has one view'),
    )
    .withPanel(
      chart(4, 'Changes of state', 'short', {
        '{{state}}': `sum by (state) (increase(starling_member_changes_total{${instances}}[$__rate_interval]))`,
        forgotten: `sum(increase(starling_members_forgotten_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(5, 'Age of records on arrival', 's', {
        p50: `histogram_quantile(0.5, sum by (le) (rate(starling_record_age_seconds_bucket{${instances}}[$__rate_interval])))`,
        p99: `histogram_quantile(0.99, sum by (le) (rate(starling_record_age_seconds_bucket{${instances}}[$__rate_interval])))`,
      }),
    )
    .withPanel(
      chart(6, 'Hops of records', 'short', {
        mean: `sum(rate(starling_record_hops_sum{${instances}}[$__rate_interval])) / sum(rate(starling_record_hops_count{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(7, 'Sample interval', 's', {
        interval: `max(starling_sample_interval_seconds{${instances}})`,
      }).description('Increases above 1,000 nodes'),
    )
    .withRow(row(8, 'Services and sites, from the scrape of each node'))
    .withPanel(
      chart(9, 'CPUs in use, by service', 'short', {
        '{{service_name}}': `topk(10, sum by (service_name) (starling_service_cpu_cores{${instances}}))`,
      }),
    )
    .withPanel(
      chart(10, 'Memory in use, by service', 'bytes', {
        '{{service_name}}': `topk(10, sum by (service_name) (starling_service_memory_bytes{${instances}}))`,
      }),
    )
    .withPanel(
      chart(11, 'Real requests of sites', 'reqps', {
        '{{site}}': `sum by (site) (rate(starling_site_requests_total{${instances}}[5m]))`,
        '{{site}}: failed': `sum by (site) (rate(starling_site_failed_requests_total{${instances}}[5m]))`,
        '{{site}}: slow': `sum by (site) (rate(starling_site_slow_requests_total{${instances}}[5m]))`,
      }),
    )
    .withRow(row(12, 'Gossip by instance'))
    .withPanel(
      chart(13, 'Peers', 'short', {
        '{{instance}}': `sum by (instance) (starling_peers{${instances}})`,
        'over TCP: {{reason}}': `sum by (reason) (starling_peers_over_tcp{${instances}}) > 0`,
      }),
    )
    .withPanel(
      chart(14, 'Peer changes, refusals and failed dials', 'ops', {
        '{{change}}': `sum by (change) (rate(starling_peer_changes_total{${instances}}[$__rate_interval]))`,
        refused: `sum(rate(starling_peers_refused_total{${instances}}[$__rate_interval]))`,
        'dial failed': `sum(rate(starling_dial_failures_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(15, 'Records merged', 'ops', {
        '{{instance}} {{path}}': `sum by (instance, path) (rate(starling_records_merged_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(16, 'Duplicate records', 'ops', {
        '{{instance}}': `sum by (instance) (rate(starling_records_repeated_total{${instances}}[$__rate_interval]))`,
      }).description('Copies that the broadcast trees deliver in excess'),
    )
    .withPanel(
      chart(17, 'Records refused', 'ops', {
        '{{reason}}': `sum by (reason) (rate(starling_records_refused_total{${instances}}[$__rate_interval]))`,
        'unreadable {{kind}}': `sum by (kind) (rate(starling_records_unreadable_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(18, 'Messages', 'ops', {
        '{{direction}} {{kind}}': `sum by (direction, kind) (rate(starling_messages_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(19, 'Message bytes', 'Bps', {
        '{{instance}} {{direction}}': `sum by (instance, direction) (rate(starling_message_bytes_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(20, 'Records per message', 'short', {
        '{{kind}}': `sum by (kind) (rate(starling_message_records_total{${instances},direction="sent"}[$__rate_interval])) / sum by (kind) (rate(starling_messages_total{${instances},direction="sent"}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(21, 'Anti-entropy', 'ops', {
        exchanges: `sum(rate(starling_anti_entropy_exchanges_total{${instances}}[$__rate_interval]))`,
        'records {{direction}}': `sum by (direction) (rate(starling_anti_entropy_records_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withRow(row(22, 'Trust'))
    .withPanel(
      chart(23, 'Certificate valid for', 's', {
        '{{instance}}': `starling_certificate_not_after_timestamp_seconds{${instances}} - time()`,
        '{{instance}}: alert threshold': `(starling_certificate_not_after_timestamp_seconds{${instances}} - starling_certificate_not_before_timestamp_seconds{${instances}}) / 5`,
      }),
    )
    .withPanel(
      chart(24, 'Credentials admitted', 'short', {
        '{{instance}}': `sum by (instance) (increase(starling_credentials_admitted_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(25, 'Misused identities', 'short', {
        equivocation: `sum(increase(starling_equivocations_total{${instances}}[$__rate_interval]))`,
        'leaf reused': `sum(increase(starling_leaf_reuses_total{${instances}}[$__rate_interval]))`,
        'identity conflict': `sum(increase(starling_identity_conflicts_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withRow(row(26, 'Gateway'))
    .withPanel(
      chart(27, 'Reachable targets', 'short', {
        '{{instance}} {{target}}': `starling_gateway_target_up{${instances}}`,
      }).description('The designated node, and those that open pages show'),
    )
    .withPanel(
      chart(28, 'Open pages', 'short', {
        '{{instance}}': `starling_gateway_streams{${instances}}`,
      }),
    )
    .withPanel(
      chart(29, 'Requests and lost streams', 'ops', {
        '{{status}}': `sum by (status) (rate(starling_gateway_requests_total{${instances}}[$__rate_interval]))`,
        'lost: {{target}}': `sum by (target) (rate(starling_gateway_upstream_losses_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withRow(row(30, 'Processes'))
    .withPanel(
      chart(31, 'Memory', 'bytes', {
        '{{instance}}': `process_resident_memory_bytes{${ownProcesses}}`,
      }),
    )
    .withPanel(
      chart(32, 'CPU', 'percentunit', {
        '{{instance}}': `rate(process_cpu_seconds_total{${ownProcesses}}[$__rate_interval])`,
      }),
    )
    .withPanel(
      chart(33, 'Event loop lag', 's', {
        '{{instance}}': `nodejs_eventloop_lag_p99_seconds{${ownProcesses}}`,
      }),
    )
    .withPanel(
      chart(34, 'Slowdown', 'short', {
        '{{instance}}': `starling_slowdown_factor{${instances}}`,
      }).description(
        'Above 1, a node is overloaded: it measures less often and detects dead nodes later. ' +
          'With fewer than 13 or more than 500 machines, the value stays at 1 even under overload',
      ),
    )
    .withPanel(
      chart(35, 'Limits reached', 'short', {
        '{{instance}} {{limit}}': `sum by (instance, limit) (increase(starling_limits_reached_total{${instances}}[$__rate_interval]))`,
        '{{instance}} log lines dropped': `sum by (instance) (increase(starling_log_lines_dropped_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(36, 'API streams', 'short', {
        '{{instance}}': `starling_api_streams{${instances}}`,
      }),
    )
    .withPanel(
      chart(37, 'Versions', 'short', {
        '{{version}}': `count by (version) (starling_build_info{${instances}})`,
      }),
    )
    .withPanel(
      chart(38, 'Clock offset', 's', {
        '{{instance}}': `starling_clock_offset_seconds{${instances}}`,
      }).description('How far the clock of each node is ahead of the others'),
    )
    .withRow(row(39, 'Transport'))
    .withPanel(
      chart(40, 'Transport connections', 'short', {
        '{{phase}}': `sum by (phase) (starling_transport_connections{${instances}})`,
      }),
    )
    .withPanel(
      chart(41, 'Packets', 'pps', {
        '{{direction}}': `sum by (direction) (rate(starling_transport_packets_total{${instances}}[$__rate_interval]))`,
        'dropped: {{reason}}': `sum by (reason) (rate(starling_transport_packets_dropped_total{${instances}}[$__rate_interval]))`,
        'address validation (Retry)': `sum(rate(starling_transport_retries_sent_total{${instances}}[$__rate_interval]))`,
        'TCP dropped: {{reason}}': `sum by (reason) (rate(starling_transport_connections_dropped_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(42, 'Packet bytes', 'Bps', {
        '{{instance}} {{direction}}': `sum by (instance, direction) (rate(starling_transport_bytes_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(43, 'New connections and handshakes', 'ops', {
        '{{direction}}': `sum by (direction) (rate(starling_transport_connections_total{${instances}}[$__rate_interval]))`,
        'handshake {{result}}': `sum by (result) (rate(starling_transport_handshakes_total{${instances}}[$__rate_interval]))`,
        'handshake timed out': `sum(rate(starling_transport_handshakes_late_total{${instances}}[$__rate_interval]))`,
        'certificate refused: {{reason}}': `sum by (reason) (rate(starling_transport_peers_refused_total{${instances}}[$__rate_interval]))`,
        'handshake evicted': `sum(rate(starling_transport_handshakes_displaced_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(44, 'Dropped datagrams and failures', 'ops', {
        'dropped: {{reason}}': `sum by (reason) (rate(starling_transport_datagrams_dropped_total{${instances}}[$__rate_interval]))`,
        '{{failure}}': `sum by (failure) (rate(starling_transport_failures_total{${instances}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(45, 'Socket receive buffer', 'bytes', {
        smallest: `min(starling_transport_receive_buffer_bytes{${instances}})`,
      }),
    )
    .withRow(row(46, 'Sources and notifications'))
    .withPanel(
      chart(47, 'Sources of metrics that fail', 'short', {
        '{{kind}}': `count by (kind) (starling_source_success{${instances}} == 0)`,
      }),
    )
    .withPanel(
      chart(48, 'Slowest source of metrics', 's', {
        '{{kind}}': `max by (kind) (starling_source_duration_seconds{${instances}})`,
      }),
    )
    .withPanel(
      chart(49, 'What is not watched, on the machine with the most gaps', 'short', {
        '{{reason}}': `max by (reason) (starling_gaps{${instances}})`,
        '{{reason}}: needs attention': `max by (reason) (starling_gaps_failing{${instances}})`,
      }),
    )
    .withPanel(
      chart(50, 'Notifications that failed', 'short', {
        '{{sink}}: failed': `sum by (sink) (increase(starling_notifications_failed_total{${instances}}[$__rate_interval]))`,
        '{{sink}}: dropped': `sum by (sink) (increase(starling_notifications_dropped_total{${instances}}[$__rate_interval]))`,
      }),
    );
}
