# Further blindly chosen cases, which the rig "talk" sources. ../further-cases.ts explains the cases.
# shellcheck disable=SC2154

# add_proxy_line SECTION LINE: puts a line at the start of a section of haproxy.cfg, and reloads HAProxy.
add_proxy_line() {
  in_project "sed -i '/^$1/a $2' proxy/haproxy.cfg"
  reload_proxy
}

comments_sql() { in_project "docker compose exec -T comments sqlite3 /db/comments.db '.timeout 5000' \"$1\""; }

# Faults

case_health_path_missing() { add_proxy_line 'backend comments' 'option httpchk GET /health'; }

case_health_path_missing_repaired() {
  in_project 'sed -i /httpchk/d proxy/haproxy.cfg'
  reload_proxy
}

case_network_split() {
  in_project 'sed -i "s/^  comments:/&\n    networks: [backend]/" compose.yaml
    echo "networks: { backend: {} }" >>compose.yaml
    docker compose up -d comments'
}

case_last_line_feed_missing() { in_project 'truncate -s -1 proxy/haproxy.cfg; docker compose restart proxy'; }

case_https_redirect() { add_proxy_line 'frontend public' 'http-request redirect scheme https code 301 unless { ssl_fc }'; }

case_dump_as_database() {
  in_project 'docker compose exec -T comments sqlite3 /db/comments.db ".timeout 5000" .dump >comments.bak
    docker compose stop comments
    cp comments.bak data/comments.db
    docker compose start comments'
}

case_bundle_missing() {
  on 1 'docker build -q -t isso:0.14.0-3 -' <<END
FROM isso:0.14.0-1
RUN rm /usr/local/lib/python3.11/dist-packages/isso/js/embed.min.js
END
  in_project 'sed -i s/0.14.0-1/0.14.0-3/ compose.yaml; docker compose up -d comments'
}

# The comment gets an old date, because visitors read the five oldest comments. The author is "René" in Latin-1.
case_latin1_import() {
  comments_sql "insert into comments (tid, created, mode, remote_addr, text, author, voters)
    select id, 1300000000, 1, '192.0.2.0', 'From the old blog.', cast(x'52656ee9' as text), zeroblob(256)
    from threads where uri = '/news'"
}

case_post_forbidden() { add_proxy_line 'frontend public' 'http-request deny deny_status 405 unless { method GET HEAD OPTIONS }'; }

# `sed -i` replaces the file, and the restart mounts the new file.
case_backup_script_crlf() { in_project "sed -i 's/\$/\r/' backup.sh; docker compose restart backup"; }

case_backup_script_crlf_repaired() { in_project "sed -i 's/\r//' backup.sh; docker compose restart backup"; }

case_network_internal() {
  in_project 'docker compose down; echo "networks: { default: { internal: true } }" >>compose.yaml; docker compose up -d'
}

# Ordinary acts

case_manual_backup() {
  in_project "docker compose run --rm -T backup sqlite3 /db/comments.db '.timeout 5000' '.backup /backups/manual.sqlite'"
}

case_scanner_path_blocked() {
  in_project 'echo /wp-login.php >>proxy/blocked-paths'
  reload_proxy
}

case_compression_enabled() { add_proxy_line 'backend comments' 'compression algo gzip'; }

case_spam_deleted() { comments_sql 'delete from comments where id = (select max(id) from comments)'; }

case_second_replica() { in_project 'docker compose up -d --no-recreate --scale comments=2 comments'; }
