# The images of the ticket service: Debian's PostgreSQL and NATS, and the web server and worker of app/.
FROM debian:bookworm-slim AS nats
RUN apt-get update && apt-get install -y --no-install-recommends nats-server && rm -rf /var/lib/apt/lists/*
USER 65534:65534
CMD ["nats-server", "--config", "/etc/nats/nats.conf"]

FROM debian:bookworm-slim AS postgres
RUN printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d && echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/fast && \
    apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends postgresql-15 && \
    rm -rf /var/lib/postgresql/15 /var/lib/apt/lists/* /usr/share/doc /usr/share/man /usr/share/locale && \
    install -d -o postgres -g postgres /seed /run/postgresql
ENV PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin PGDATA=/var/lib/postgresql/data/pgdata
USER postgres
# The first start copies /seed, because initdb in each of sixteen copies would take too much CPU time.
COPY schema.sql /
RUN initdb --no-sync --locale C.UTF-8 --wal-segsize 1 --auth-local trust --auth-host scram-sha-256 /seed && \
    echo 'host all all all scram-sha-256' >>/seed/pg_hba.conf && \
    pg_ctl -D /seed start && psql -v ON_ERROR_STOP=1 -f /schema.sql && pg_ctl -D /seed stop
COPY start-postgres /usr/bin/
STOPSIGNAL SIGINT
CMD ["start-postgres"]

# The fault broken-release ships this stage, which lacks the npm packages.
FROM node:26-bookworm-slim AS sources
WORKDIR /app
COPY app .
USER node

FROM sources AS app
USER root
RUN npm ci --omit=dev && rm -rf /root/.npm
USER node
