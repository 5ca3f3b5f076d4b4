/** Runs the network store together with the monitor's stores. */
import { NetworkRig } from '../../stores/network-rig.fixture.ts';
import { monitorData } from '../data.ts';
import { type MonitorNetwork, useMonitorNetwork } from './network.ts';

export class MonitorRig extends NetworkRig {
  override readonly network: MonitorNetwork;

  constructor(search = '') {
    const inside = {} as { network: MonitorNetwork };
    super(search, undefined, () => (inside.network = useMonitorNetwork()), monitorData);
    this.network = inside.network;
  }
}
