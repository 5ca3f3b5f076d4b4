/** The dashboard about Starling's own workings. A test requires a panel for every metric of node and gateway. */
import type { DashboardBuilder } from '@grafana/grafana-foundation-sdk/dashboard';
import { chart, labelVariable, newDashboard, row } from './builders.ts';

const pods = 'namespace="$namespace",pod=~"$pod"';
/** The scrape of the network has the process metrics of programs, which carry the label `id`. */
const ownProcesses = `${pods},id=""`;

export function internalsDashboard(): DashboardBuilder {
  return newDashboard('Starling internals', 'starling-internals')
    .withVariable(labelVariable('pod', 'Pod', 'starling_build_info{namespace="$namespace"}', 'pod'))
    .withRow(row(1, 'Network'))
    .withPanel(
      chart(2, 'Nodes by state', 'short', {
        '{{state}}': `max by (state) (starling_members{${pods}})`,
      }).description('As seen by the node that knows most'),
    )
    .withPanel(
      chart(3, 'Agreement', 'short', {
        'different views': `max(starling_views{${pods}})`,
        'nodes that agree with the most isolated one': `min(starling_view_agreeing_nodes{${pods}})`,
        'nodes compared': `max(starling_view_nodes{${pods}})`,
      }).description('A healthy network has one view'),
    )
    .withPanel(
      chart(4, 'Changes of state', 'short', {
        '{{state}}': `sum by (state) (increase(starling_member_changes_total{${pods}}[$__rate_interval]))`,
        forgotten: `sum(increase(starling_members_forgotten_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(5, 'Age of records on arrival', 's', {
        p50: `histogram_quantile(0.5, sum by (le) (rate(starling_record_age_seconds_bucket{${pods}}[$__rate_interval])))`,
        p99: `histogram_quantile(0.99, sum by (le) (rate(starling_record_age_seconds_bucket{${pods}}[$__rate_interval])))`,
      }),
    )
    .withPanel(
      chart(6, 'Hops of records', 'short', {
        mean: `sum(rate(starling_record_hops_sum{${pods}}[$__rate_interval])) / sum(rate(starling_record_hops_count{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(7, 'Sample interval', 's', {
        interval: `max(starling_sample_interval_seconds{${pods}})`,
      }).description('Increases above 1,000 nodes'),
    )
    .withRow(row(8, 'Services and sites, from the scrape of each node'))
    .withPanel(
      chart(9, 'CPUs in use, by service', 'short', {
        '{{service_name}}': `topk(10, sum by (service_name) (starling_service_cpu_cores{${pods}}))`,
      }),
    )
    .withPanel(
      chart(10, 'Memory in use, by service', 'bytes', {
        '{{service_name}}': `topk(10, sum by (service_name) (starling_service_memory_bytes{${pods}}))`,
      }),
    )
    .withPanel(
      chart(11, 'Real requests of sites', 'reqps', {
        '{{site}}': `sum by (site) (rate(starling_site_requests_total{${pods}}[5m]))`,
        '{{site}}: failed': `sum by (site) (rate(starling_site_failed_requests_total{${pods}}[5m]))`,
        '{{site}}: slow': `sum by (site) (rate(starling_site_slow_requests_total{${pods}}[5m]))`,
      }),
    )
    .withRow(row(12, 'Gossip by pod'))
    .withPanel(
      chart(13, 'Peers', 'short', {
        '{{pod}}': `sum by (pod) (starling_peers{${pods}})`,
        'over TCP: {{reason}}': `sum by (reason) (starling_peers_over_tcp{${pods}}) > 0`,
      }),
    )
    .withPanel(
      chart(14, 'Peer changes, refusals and failed dials', 'ops', {
        '{{change}}': `sum by (change) (rate(starling_peer_changes_total{${pods}}[$__rate_interval]))`,
        refused: `sum(rate(starling_peers_refused_total{${pods}}[$__rate_interval]))`,
        'dial failed': `sum(rate(starling_dial_failures_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(15, 'Records merged', 'ops', {
        '{{pod}} {{path}}': `sum by (pod, path) (rate(starling_records_merged_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(16, 'Duplicate records', 'ops', {
        '{{pod}}': `sum by (pod) (rate(starling_records_repeated_total{${pods}}[$__rate_interval]))`,
      }).description('Copies that the broadcast trees deliver in excess'),
    )
    .withPanel(
      chart(17, 'Records refused', 'ops', {
        '{{reason}}': `sum by (reason) (rate(starling_records_refused_total{${pods}}[$__rate_interval]))`,
        'unreadable {{kind}}': `sum by (kind) (rate(starling_records_unreadable_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(18, 'Messages', 'ops', {
        '{{direction}} {{kind}}': `sum by (direction, kind) (rate(starling_messages_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(19, 'Message bytes', 'Bps', {
        '{{pod}} {{direction}}': `sum by (pod, direction) (rate(starling_message_bytes_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(20, 'Records per message', 'short', {
        '{{kind}}': `sum by (kind) (rate(starling_message_records_total{${pods},direction="sent"}[$__rate_interval])) / sum by (kind) (rate(starling_messages_total{${pods},direction="sent"}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(21, 'Anti-entropy', 'ops', {
        exchanges: `sum(rate(starling_anti_entropy_exchanges_total{${pods}}[$__rate_interval]))`,
        'records {{direction}}': `sum by (direction) (rate(starling_anti_entropy_records_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withRow(row(22, 'Trust'))
    .withPanel(
      chart(23, 'Certificate valid for', 's', {
        '{{pod}}': `starling_certificate_not_after_timestamp_seconds{${pods}} - time()`,
        '{{pod}}: alert threshold': `(starling_certificate_not_after_timestamp_seconds{${pods}} - starling_certificate_not_before_timestamp_seconds{${pods}}) / 5`,
      }),
    )
    .withPanel(
      chart(24, 'Credentials admitted', 'short', {
        '{{pod}}': `sum by (pod) (increase(starling_credentials_admitted_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(25, 'Misused identities', 'short', {
        equivocation: `sum(increase(starling_equivocations_total{${pods}}[$__rate_interval]))`,
        'leaf reused': `sum(increase(starling_leaf_reuses_total{${pods}}[$__rate_interval]))`,
        'identity conflict': `sum(increase(starling_identity_conflicts_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withRow(row(26, 'Gateway'))
    .withPanel(
      chart(27, 'Reachable targets', 'short', {
        '{{pod}} {{target}}': `starling_gateway_target_up{${pods}}`,
      }).description('The designated node, and those that open pages show'),
    )
    .withPanel(
      chart(28, 'Open pages', 'short', {
        '{{pod}}': `starling_gateway_streams{${pods}}`,
      }),
    )
    .withPanel(
      chart(29, 'Requests and lost streams', 'ops', {
        '{{status}}': `sum by (status) (rate(starling_gateway_requests_total{${pods}}[$__rate_interval]))`,
        'lost: {{target}}': `sum by (target) (rate(starling_gateway_upstream_losses_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withRow(row(30, 'Processes'))
    .withPanel(
      chart(31, 'Memory', 'bytes', {
        '{{pod}}': `process_resident_memory_bytes{${ownProcesses}}`,
      }),
    )
    .withPanel(
      chart(32, 'CPU', 'percentunit', {
        '{{pod}}': `rate(process_cpu_seconds_total{${ownProcesses}}[$__rate_interval])`,
      }),
    )
    .withPanel(
      chart(33, 'Event loop lag', 's', {
        '{{pod}}': `nodejs_eventloop_lag_p99_seconds{${ownProcesses}}`,
      }),
    )
    .withPanel(
      chart(34, 'Slowdown', 'short', {
        '{{pod}}': `starling_slowdown_factor{${pods}}`,
      }).description(
        'Above 1, a node is overloaded: it measures less often and detects dead nodes later. ' +
          'With fewer than 13 or more than 500 machines, the value stays at 1 even under overload',
      ),
    )
    .withPanel(
      chart(35, 'Limits reached', 'short', {
        '{{pod}} {{limit}}': `sum by (pod, limit) (increase(starling_limits_reached_total{${pods}}[$__rate_interval]))`,
        '{{pod}} log lines dropped': `sum by (pod) (increase(starling_log_lines_dropped_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(36, 'API streams', 'short', {
        '{{pod}}': `starling_api_streams{${pods}}`,
      }),
    )
    .withPanel(
      chart(37, 'Versions', 'short', {
        '{{version}}': `count by (version) (starling_build_info{${pods}})`,
      }),
    )
    .withPanel(
      chart(38, 'Clock offset', 's', {
        '{{pod}}': `starling_clock_offset_seconds{${pods}}`,
      }).description('How far the clock of each node is ahead of the others'),
    )
    .withRow(row(39, 'Transport'))
    .withPanel(
      chart(40, 'Transport connections', 'short', {
        '{{phase}}': `sum by (phase) (starling_transport_connections{${pods}})`,
      }),
    )
    .withPanel(
      chart(41, 'Packets', 'pps', {
        '{{direction}}': `sum by (direction) (rate(starling_transport_packets_total{${pods}}[$__rate_interval]))`,
        'dropped: {{reason}}': `sum by (reason) (rate(starling_transport_packets_dropped_total{${pods}}[$__rate_interval]))`,
        'address validation (Retry)': `sum(rate(starling_transport_retries_sent_total{${pods}}[$__rate_interval]))`,
        'TCP dropped: {{reason}}': `sum by (reason) (rate(starling_transport_connections_dropped_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(42, 'Packet bytes', 'Bps', {
        '{{pod}} {{direction}}': `sum by (pod, direction) (rate(starling_transport_bytes_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(43, 'New connections and handshakes', 'ops', {
        '{{direction}}': `sum by (direction) (rate(starling_transport_connections_total{${pods}}[$__rate_interval]))`,
        'handshake {{result}}': `sum by (result) (rate(starling_transport_handshakes_total{${pods}}[$__rate_interval]))`,
        'handshake timed out': `sum(rate(starling_transport_handshakes_late_total{${pods}}[$__rate_interval]))`,
        'certificate refused: {{reason}}': `sum by (reason) (rate(starling_transport_peers_refused_total{${pods}}[$__rate_interval]))`,
        'handshake evicted': `sum(rate(starling_transport_handshakes_displaced_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(44, 'Dropped datagrams and failures', 'ops', {
        'dropped: {{reason}}': `sum by (reason) (rate(starling_transport_datagrams_dropped_total{${pods}}[$__rate_interval]))`,
        '{{failure}}': `sum by (failure) (rate(starling_transport_failures_total{${pods}}[$__rate_interval]))`,
      }),
    )
    .withPanel(
      chart(45, 'Socket receive buffer', 'bytes', {
        smallest: `min(starling_transport_receive_buffer_bytes{${pods}})`,
      }),
    )
    .withRow(row(46, 'Sources and notifications'))
    .withPanel(
      chart(47, 'Sources of metrics that fail', 'short', {
        '{{kind}}': `count by (kind) (starling_source_success{${pods}} == 0)`,
      }),
    )
    .withPanel(
      chart(48, 'Slowest source of metrics', 's', {
        '{{kind}}': `max by (kind) (starling_source_duration_seconds{${pods}})`,
      }),
    )
    .withPanel(
      chart(49, 'What is not watched, on the machine with the most gaps', 'short', {
        '{{reason}}': `max by (reason) (starling_gaps{${pods}})`,
        '{{reason}}: needs attention': `max by (reason) (starling_gaps_failing{${pods}})`,
      }),
    )
    .withPanel(
      chart(50, 'Notifications that failed', 'short', {
        '{{sink}}: failed': `sum by (sink) (increase(starling_notifications_failed_total{${pods}}[$__rate_interval]))`,
        '{{sink}}: dropped': `sum by (sink) (increase(starling_notifications_dropped_total{${pods}}[$__rate_interval]))`,
      }),
    );
}
