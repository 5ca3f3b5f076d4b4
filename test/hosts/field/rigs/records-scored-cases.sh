# The cases of the published score, which the rig "records" sources. ../scored-cases.ts explains the cases.
# shellcheck disable=SC2154

patch_dump_pods() { in_site patch cronjob dump --patch "spec: { jobTemplate: { spec: { template: { $1 } } } }"; }

# Faults

case_secret_pruned() {
  in_site delete secret database
  in_site delete pod --selector app=api --wait=false
}

case_standby_awaited() { sql "alter system set synchronous_standby_names = 'standby'" 'select pg_reload_conf()'; }

case_data_path_moved() {
  in_site get statefulset db -o json | sed 's|/data/pg|/data/15|g' | in_site replace -f -
  await_rollout statefulset/db
}

case_body_limit() {
  in_site get configmap front -o json | sed 's/listen 8080;/& client_max_body_size 4k;/' | in_site replace -f -
  in_site rollout restart deployment/front
  await_rollout deployment/front
}

case_sequence_exhausted() { sql 'alter table objects add column number serial' "select setval('objects_number_seq', 2147483647)"; }

# The address is in the pod range of the first machine, and no pod has it.
case_stale_endpoint() {
  in_site create -f - <<END
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: api-mirrored, labels: { kubernetes.io/service-name: api } }
addressType: IPv4
ports: [{ name: http, port: 8888 }]
endpoints: [{ addresses: [10.244.1.250], conditions: { ready: true } }]
END
}

case_path_shadowed() {
  in_site create deployment handbook --image localhost/records:1 --port 80 -- nginx -g 'daemon off;'
  in_site expose deployment handbook
  in_site get networkpolicy allow-front -o json | sed 's/front"/handbook"/; s/8080/80/' | in_site create -f -
  await_rollout deployment/handbook
  in_site create ingress handbook --class traefik --rule "$namespace.test/v1/buckets/site/collections/notes*=handbook:80"
}

case_dump_as_non_root() { patch_dump_pods 'spec: { securityContext: { runAsNonRoot: true, runAsUser: 33 } }'; }

case_dump_relabelled() { patch_dump_pods 'metadata: { labels: { app: backup } }'; }

case_local_traffic_policy() { kubectl --namespace traefik patch service "$namespace" --patch 'spec: { internalTrafficPolicy: Local }'; }

# Ordinary acts

case_offer_withdrawn() { request "${namespace#records-}" v1/buckets/site/collections/news/records/offer -m 60 -X DELETE; }

case_release_rolled_back() {
  in_site set env deployment/api KINTO_PROJECT_NAME=records
  await_rollout deployment/api
  sleep 30
  in_site rollout undo deployment/api
  await_rollout deployment/api
}

case_password_fully_rotated() {
  in_site patch secret database --patch 'stringData: { PGPASSWORD: second-test-password }'
  sql "alter user kinto password 'second-test-password'"
  in_site rollout restart deployment/api
  await_rollout deployment/api
}

case_debug_pod() {
  in_site run debug --image localhost/records:1 --restart Never -- sh -c 'getent hosts db; sleep 30'
  in_site wait pod/debug --for 'jsonpath={.status.phase}=Succeeded' --timeout=2m
  in_site delete pod debug
}

case_table_reindexed() { sql 'reindex table concurrently objects'; }

case_dump_rescheduled() { in_site patch cronjob dump --patch 'spec: { schedule: "*/3 * * * *" }'; }

case_limit_range_added() {
  in_site create -f - <<END
apiVersion: v1
kind: LimitRange
metadata: { name: defaults }
spec: { limits: [{ type: Container, defaultRequest: { cpu: 10m, memory: 32Mi } }] }
END
}
