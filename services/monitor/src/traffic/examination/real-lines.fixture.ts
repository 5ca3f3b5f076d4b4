/** What Debian 12's nginx, PHP-FPM and MariaDB have logged about the faults of the field trial. */
export const realLines = {
  /** MariaDB logs this at each connection, also while all is well. */
  unresolved:
    "2026-12-30  2:24:54 136 [Warning] IP address '10.77.0.11' could not be resolved: Temporary failure in name resolution",
  accessDenied: "2026-12-30  2:24:54 136 [Warning] Access denied for user 'site'@'10.77.0.11' (using password: YES)",
  tooManyConnections:
    "2026-12-30  2:22:45 0 [Warning] Aborted connection 0 to db: 'unconnected' user: 'unauthenticated' host: 'connecting host' (Too many connections)",
  badDatabaseSetting: `2026-12-30  2:21:28 0 [Note] Plugin 'FEEDBACK' is disabled.
2026-12-30  2:21:28 0 [ERROR] /usr/sbin/mariadbd: unknown variable 'innodb_additional_mem_pool_sise=16M'
2026-12-30  2:21:28 0 [ERROR] Aborting`,
  badPoolSetting: `[30-Dec-2026 02:21:37] ERROR: [/etc/php/8.2/fpm/pool.d/www.conf:491] unknown entry 'pm.max_childs'
[30-Dec-2026 02:21:37] ERROR: Unable to include /etc/php/8.2/fpm/pool.d/www.conf from /etc/php/8.2/fpm/php-fpm.conf at line 491
[30-Dec-2026 02:21:37] ERROR: failed to load configuration file '/etc/php/8.2/fpm/php-fpm.conf'
[30-Dec-2026 02:21:37] ERROR: FPM initialization failed`,
  badWebSetting: `2026/12/30 02:21:43 [emerg] 250#250: unexpected "}" in /etc/nginx/conf.d/new.conf:1
nginx: configuration file /etc/nginx/nginx.conf test failed`,
  refusedUpstream: `2026/12/30 02:33:44 [error] 7#7: *247 connect() failed (111: Connection refused) while connecting to upstream, client: 10.77.0.254, server: , request: "GET / HTTP/1.1", upstream: "fastcgi://172.23.0.3:9000", host: "10.77.0.1:8011"`,
  pluginInNginx: `2026/12/30 02:25:08 [error] 141#141: *270 FastCGI sent in stderr: "PHP message: PHP Fatal error:  Uncaught Error: Call to undefined function create_function() in /var/lib/wordpress/wp-content/mu-plugins/plugin.php:1
Stack trace:
#0 /usr/share/wordpress/wp-settings.php(372): include_once()
#1 /usr/share/wordpress/wp-config.php(71): require_once('...')
#2 /usr/share/wordpress/wp-load.php(50): require_once('...')
#3 /usr/share/wordpress/wp-blog-header.php(13): require_once('...')
#4 /usr/share/wordpress/index.php(17): require('...')
#5 {main}
  thrown in /var/lib/wordpress/wp-content/mu-plugins/plugin.php on line 1" while reading response header from upstream, client: 10.77.0.254, server: , request: "GET / HTTP/1.1", upstream: "fastcgi://unix:/run/php/php8.2-fpm.sock:", host: "10.77.0.14"`,
} as const;
