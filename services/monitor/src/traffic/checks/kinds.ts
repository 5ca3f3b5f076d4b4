import type { FindingKinds } from '../../core/findings/finding-kind.ts';

export const checkKinds: FindingKinds = {
  'check-down': {
    class: 'service',
    isProbedOutage: true,
    endsWithCheck: true,
    isHarm: true,
    effect: 'stops',
    isSymptom: true,
    phrases: ['is down', 'are down'],
    meaning:
      'A check or an entrance fails from a majority of its probers, or on a node that probes its own service. Each prober has failed twice in a row.',
    details: [
      'Only the probers that are running have a vote.',
      'A node that has lost all other nodes decides alone, provided that it still reaches a receiver on the internet. Otherwise the state of the check is unknown.',
      'If a service has answered with server errors for at least a minute, one passing probe may have reached the only healthy replica. So the prober repeats the probe quickly, and the outage ends after five passes in a row.',
      'A site that Starling has found by itself (an entrance) must fail for 70 s.',
      'A new site sends no message until it has worked for about a minute, or for about two minutes on a host.',
      'On a host, a site is also down if it begins to answer with a 4xx status other than 401, or with a redirect to HTTPS that the machine does not serve, and its real visitors stop getting successful answers at the same moment. The site must have had 20 successful requests a minute before.',
      "The site of a container is also down if Docker stops publishing its port although the settings of its service are unchanged. That happens when the container's network becomes `internal`.",
      'A site is down while its whole Kubernetes cluster is missing, unless a host outside the cluster still reaches the site. If only the probes of that outside host fail, you get a warning.',
    ],
    advice: 'The finding names the phase that failed. `starling checks <name>` shows the result from each machine.',
  },
  'check-changed': {
    class: 'service',
    endsWithCheck: true,
    phrases: ['answers differently', 'answer differently'],
    meaning:
      'An entrance fails in a way that its owner may have meant: it has a new status below 500 on a path that is no front page, it has announced a maintenance with status 503 and `Retry-After`, or its backend was removed.',
    details: [
      'If the backend was removed, Starling stops watching the site after 30 minutes.',
      'A maintenance counts only if `Retry-After` is at least a minute. The failure becomes critical when the announced time has passed, or after an hour.',
    ],
    advice:
      'If you have meant the change, do nothing, or remove the route that is left behind. Otherwise treat the finding as an outage.',
  },
  'check-unseen': {
    class: 'monitoring',
    endsWithCheck: true,
    phrases: ['can no longer be reached by Starling', 'can no longer be reached by Starling'],
    meaning:
      "Starling requests the backend of an entrance directly, because the request cannot pass the reverse proxy, and gets no access. Nothing else shows a fault, so a NetworkPolicy or a service mesh may admit only the reverse proxy. The finding becomes an outage if the backend's Service has no ready pod.",
    advice:
      "Visit the site. If it works, admit Starling's pods to the backend. Or add a check of the public address with `starling check add`, and annotate the route with `starling.entrance=off`.",
  },
  'check-unreliable': {
    class: 'service',
    endsWithCheck: true,
    isHarm: true,
    effect: 'impairs',
    isSymptom: true,
    phrases: ['is unreliable', 'are unreliable'],
    meaning:
      'At least a tenth of the probes of a check have failed, scattered over two minutes or more, and a majority of the probers sees failures. A restart of the service is one run of failures, and does not count.',
    advice:
      'Look for one broken replica behind a load balancer, or for overload. `unreliable` in the check sets another limit.',
  },
  'check-slow': {
    class: 'service',
    endsWithCheck: true,
    effect: 'impairs',
    isSymptom: true,
    phrases: ['is slow', 'are slow'],
    meaning:
      'For three minutes, a majority of the probers has measured five times the usual duration plus 250 ms. For an entrance, the limit is 2 s more than usual, and at least 1.5 times the usual duration. While the usual duration is unknown, the limit is 5 s. Name resolution does not count, and neither does a prober whose CPUs are saturated. After a day, the new duration is the usual one.',
    advice: 'Look at the load of the service and at what it needs. `slow` in the check sets a fixed limit.',
  },
  'check-partial': {
    class: 'network',
    endsWithCheck: true,
    phrases: ['fails from some machines', 'fail from some machines'],
    meaning:
      'A check keeps failing from some of its probers, although the others have probed again and reach the service. A notification is sent only if a majority fails and a single node contradicts it.',
    advice: 'Look for a firewall, a route or a DNS server that differs for the named machine or zone.',
  },
  'check-unknown': {
    class: 'monitoring',
    endsWithCheck: true,
    isTransient: true,
    // Restarted probers all probe at the same moment, which may lie between two crashes of the service.
    relearnMs: 30_000,
    phrases: ['has an unknown state', 'have unknown states'],
    meaning:
      'Too few probers of a check have a fresh result. The first minute of a new check does not count. A notification is sent after 15 minutes.',
    advice:
      'If the state lasts, compare `on` of the check with the labels of the nodes, and look at `STARLING_CHECKS` and `starling policy`.',
  },
  'check-certificate-expiring': {
    class: 'service',
    endsWithCheck: true,
    phrases: ['needs a new TLS certificate', 'need new TLS certificates'],
    meaning: 'The TLS certificate of a checked service has less than 15 % of its lifetime, and at most 30 days, left.',
    advice: 'Renew the certificate, and make the server load the new certificate.',
  },
  'site-blocked': {
    class: 'network',
    effect: 'stops',
    phrases: ['has a site that other machines cannot reach', 'have sites that other machines cannot reach'],
    meaning:
      "Most of the peers that have reached the port of a site before have got no connection for 80 s, although they still gossip with the site's machine, and the site answers there. A firewall that admits only a CDN looks the same, so the finding is a warning.",
    advice:
      'Look at the firewall of the machine and of its provider. If you have closed the port on purpose, admit the named machines, or mute the finding.',
  },
  'sites-broken-from-start': {
    class: 'service',
    isEvent: true,
    phrases: ['has sites that were already broken', 'have sites that were already broken'],
    meaning:
      'In the first minutes of a new installation, sites of the host have only answered with a status from 500 on, or have shown an expired certificate. The finding lasts for an hour, and `starling doctor` then keeps listing the sites.',
    advice: 'Repair or remove the sites. A site that has never worked sends no further message.',
  },
  'route-broken': {
    class: 'service',
    effect: 'stops',
    phrases: ['leads nowhere', 'lead nowhere'],
    meaning:
      'An Ingress, HTTPRoute or IngressRoute names a Service or a port that does not exist. No notification is sent if its entrance has never worked.',
    advice: 'Compare the backend of the object with `kubectl get service`.',
  },
  'controller-unreachable': {
    class: 'service',
    isHarm: true,
    effect: 'stops',
    isSymptom: true,
    phrases: ['cannot be reached', 'cannot be reached'],
    meaning: 'The Service of an ingress controller accepts no connections, so its entrances are down.',
    advice: 'Look at the pods and the endpoints of that Service.',
  },
  'uplink-down': {
    isOfProbers: true,
    class: 'network',
    effect: 'stops',
    phrases: ['probably fails', 'probably fail'],
    meaning:
      'The checks of at least two public domains get no connection, and no check of a public domain passes. No machine of the network is missing.',
    advice: 'Look at the router, the firewall and the provider of the probing machines.',
  },
  'probers-failing': {
    class: 'network',
    phrases: ['cannot reach most checked services', 'cannot reach most checked services'],
    meaning: 'The named nodes cannot reach most of their checks, although other nodes reach the same services.',
    advice:
      'Look at the DNS, the routes and the firewall of these nodes. If they are isolated on purpose, set `STARLING_CHECKS=false` on them.',
  },
};
