# Further blindly chosen cases, which the rig "records" sources. ../further-cases.ts explains the cases.
# shellcheck disable=SC2154

# recreate_service NAMESPACE NAME SPEC: Kubernetes gives the new Service a random address.
recreate_service() {
  kubectl --namespace "$1" delete service "$2"
  kubectl --namespace "$1" create -f - <<END
apiVersion: v1
kind: Service
metadata: { name: $2 }
spec: { $3 }
END
}

# Faults

case_service_recreated() {
  recreate_service "$namespace" api 'selector: { app: api }, ports: [{ name: http, port: 8888, targetPort: http }]'
}

case_middleware_missing() {
  in_site annotate ingress public "traefik.ingress.kubernetes.io/router.middlewares=$namespace-headers@kubernetescrd"
}

# Outside its own read-only mode, Kinto runs an INSERT even for a read.
case_left_read_only() {
  in_site set env deployment/api KINTO_READONLY=true
  await_rollout deployment/api
  sql 'alter system set default_transaction_read_only = on' 'select pg_reload_conf()'
}

case_worker_selected() {
  in_site create -f - <<END
apiVersion: apps/v1
kind: Deployment
metadata: { name: worker }
spec:
  selector: { matchLabels: { app: api, role: worker } }
  template:
    metadata: { labels: { app: api, role: worker } }
    spec:
      containers:
        - name: worker
          image: localhost/records:1
          command: [sleep, infinity]
          ports: [{ name: http, containerPort: 8888 }]
END
  await_rollout deployment/worker
}

# Switch compression off, because the visitors' drafts repeat one sentence and shrink far more than real text.
# The existing drafts stay compressed, so PostgreSQL can build the index.
case_index_rejects_drafts() { sql 'alter table objects alter data set storage external; create index on objects (data)'; }

case_slash_redirect() {
  local location='location /v1/buckets/site/collections/notes/records/ { proxy_read_timeout 120s; proxy_pass http://api:8888; }'
  in_site get configmap front -o json | sed "s|listen 8080;|& $location|" | in_site replace -f -
  in_site rollout restart deployment/front
  await_rollout deployment/front
}

# Kinto creates a record with INSERT ... ON CONFLICT DO UPDATE, which needs a replica identity since PostgreSQL 15.15.
case_replica_identity_lost() {
  local create_index='create unique index objects_identity on objects (parent_id, resource_name, id)'
  sql "$create_index" 'alter table objects replica identity using index objects_identity' \
    'create publication reports for table objects' 'drop index objects_identity' "$create_index"
}

case_foreign_table() { sql 'create table objects_before_cleanup as table objects'; }

case_quota_rejects_dump() { in_site create quota compute --hard requests.cpu=4,requests.memory=8Gi; }

case_public_address_changed() {
  recreate_service traefik "$namespace" 'selector: { app.kubernetes.io/name: traefik }, ports: [{ name: web, port: 80, targetPort: web }]'
}

# Ordinary acts

case_resources_requested() {
  in_site set resources deployment/front --requests cpu=10m,memory=16Mi
  await_rollout deployment/front
}

case_slow_queries_logged() { sql "alter system set log_min_duration_statement = '1s'" 'select pg_reload_conf()'; }

case_disruption_budget_added() { in_site create poddisruptionbudget api --selector app=api --max-unavailable 1; }

case_second_host_added() {
  in_site patch ingress public --type json --patch '[{ "op": "copy", "from": "/spec/rules/0", "path": "/spec/rules/-" },
    { "op": "replace", "path": "/spec/rules/1/host", "value": "www.'"$namespace"'.test" }]'
}

case_reader_role_added() { sql "create user reports password 'reports-test-password' in role pg_read_all_data"; }
