/**
 * Tells the sockets of a service mesh's proxy from the sockets of the application in the same pod.
 *
 * A mesh redirects the application's connections to its proxy, but the application's sockets still show the address of the
 * Service. So these sockets alone give the edges. The proxy's sockets only repeat the edges, and add the mesh's control
 * plane, which the application does not need: the proxy keeps working with its last configuration.
 */
import { type TcpSocket, tcpStates } from '../../machine/connections.ts';

/**
 * Returns the user of the proxy, if the table shows a redirected connection. Only a redirection joins a loopback address
 * with the pod's own address, since an ordinary connection within a pod has one address at both ends.
 */
export function proxyUserIn(sockets: readonly TcpSocket[], ownAddresses: readonly string[]): number | undefined {
  const listeners = sockets.filter(({ state }) => state === tcpStates.listen);
  const userAt = (port: number): number | undefined => listeners.find(({ localPort }) => localPort === port)?.uid;
  for (const { isAtLoopback, remoteAddress, localPort, remotePort, uid } of sockets) {
    if (isAtLoopback !== true || !ownAddresses.includes(remoteAddress)) continue;
    // The proxy has either accepted a call of the application, or passes a request on to a server of another user.
    const user = userAt(localPort) ?? ((userAt(remotePort) ?? uid) === uid ? undefined : uid);
    // Root is no sign of a proxy, because the application may be root too, and closed connections show that user.
    if (user !== undefined && user !== 0) return user;
  }
  return undefined;
}

/** The proxy's listeners stay, because they tell which connections are incoming. */
export function withoutProxy(sockets: readonly TcpSocket[], proxyUser: number): TcpSocket[] {
  return sockets.filter(({ uid, state }) => uid !== proxyUser || state === tcpStates.listen);
}
