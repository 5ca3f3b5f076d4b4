# The cases of the published score, which the rig "talk" sources. ../scored-cases.ts explains the cases.
# shellcheck disable=SC2154

# add_service_line SERVICE LINE: adds a line to a service of compose.yaml, and replaces the service's container.
add_service_line() { in_project "sed -i 's/^  $1:/&\n    $2/' compose.yaml; docker compose up -d $1"; }

# browse COUNT RATE PATH: requests a path from outside. The request's number is appended to the path.
browse() { outside curl -s -m 10 --noproxy '*' --rate "$2" -H 'Connection: close' "http://$subnet.1:$port/$3[1-$1]" >/dev/null; }

# Faults

case_read_only_root() { add_service_line comments 'read_only: true'; }

case_proxy_protocol_sent() { add_proxy_line 'backend comments' 'default-server send-proxy'; }

case_staging_login() {
  in_project 'printf "\nuserlist staging\n  user tester insecure-password test-password\n" >>proxy/haproxy.cfg'
  add_proxy_line 'frontend public' 'http-request auth realm Staging unless { http_auth(staging) }'
}

case_staging_login_repaired() {
  in_project 'sed -i "/staging/d; /user tester/d" proxy/haproxy.cfg'
  reload_proxy
}

case_service_renamed() { in_project 'sed -i "s/^  comments:/  isso:/" compose.yaml; docker compose up -d --remove-orphans'; }

case_timeout_without_unit() { add_proxy_line 'backend comments' 'timeout server 10'; }

# The later rounds take the inode of a journal that existed during the first round.
case_inodes_exhausted() {
  in_project 'mkdir data/cache; cd data/cache
    for round in 1 2 3; do seq -f "$round-%g" $(($(stat -f -c %d .) + 5)) | xargs touch 2>/dev/null || sleep 1; done'
}

case_index_corrupt() {
  local page
  comments_sql 'create index comments_by_address on comments (remote_addr)'
  page=$(comments_sql "select rootpage from sqlite_master where name = 'comments_by_address'")
  in_project "dd if=/dev/zero of=data/comments.db bs=4096 seek=$((page - 1)) count=1 conv=notrunc"
}

case_query_dropped() { add_proxy_line 'frontend public' 'http-request set-uri /new if { path /new /comments/new }'; }

case_backup_tool_missing() {
  derive_image tools:2 'RUN rm /usr/bin/sqlite3'
  in_project 'sed -i s/tools:1/tools:2/ compose.yaml; docker compose up -d backup'
}

case_backup_tool_missing_repaired() { in_project 'sed -i s/tools:2/tools:1/ compose.yaml; docker compose up -d backup'; }

case_published_on_loopback() { in_project "sed -i '/ports:/s/\"/\"127.0.0.1:/' compose.yaml; docker compose up -d proxy"; }

# Ordinary acts

case_script_moved() {
  in_project "sed -i '/^backend comments/a http-request set-path /js/embed.min.js if { path /assets/embed.js }' proxy/haproxy.cfg"
  add_proxy_line 'frontend public' 'http-request redirect location /assets/embed.js code 301 if { path /js/embed.min.js }'
}

case_dead_links_crawled() { browse 120 1/s archive/page-; }

case_minor_release() {
  derive_image isso:0.14.0-4 'ENV GUNICORN_CMD_ARGS="--bind=0.0.0.0:8080 --keep-alive=5"'
  in_project 'sed -i s/0.14.0-1/0.14.0-4/ compose.yaml; docker compose up -d comments'
}

case_log_rotation_set() { add_service_line proxy 'logging: { options: { max-size: 10m } }'; }

case_memory_limit_set() { in_project "docker update --memory 512m --memory-swap -1 $project-comments-1"; }

case_database_vacuumed() { comments_sql 'vacuum; analyze'; }

# The readers of a newsletter triple the site's traffic for 90 seconds.
case_newsletter_sent() { browse 450 5/s '?uri=/welcome&reader='; }

case_old_backups_deleted() { in_project 'find backups -name "*.db" -mmin +2 -delete'; }
