/** A made-up machine in memory, with the readers that the monitor adds to the files. */
import { MemoryHost as MemoryFiles } from '../../../telemetry/src/machine/memory-host.fixture.ts';
import { type Machine, openMachine } from './machine.ts';

export class MemoryHost extends MemoryFiles {
  override open(root = ''): Machine {
    return openMachine(super.open(root));
  }
}
