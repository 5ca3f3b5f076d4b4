/** The ways back from a swapped link and from a container with another image. */
import { posix } from 'node:path';
import { listOf } from '@starling/contract';
import { hasMaskedAddress } from '@starling/runtime/masking';
import { isContainerUnit, serviceNameOf } from '../../machine/unit-names.ts';
import type { PlacedChange } from './change-types.ts';
import type { GoodProbes } from './good-probes.ts';
import { shell, type ShellText } from './shell-command.ts';
import type { ComposeService } from './transition.ts';
import { historyOf, returnOf, type WayBack } from './way-back-words.ts';

const imagePattern = /^\w[\w./:@-]*$/;
const idPattern = /^[\da-f]{12}$/;
const composeName = /^\w[\w.-]*$/;
/** `systemctl` expands patterns such as `*.service` itself, also if the shell has passed them unchanged. */
const unitName = /^\w[\w.:@-]*$/;
const containerName = /^[\w./~-]+$/;
/** Every local user, or the node itself, can create files here. A command that root pastes must not run such files. */
const openFolder =
  /^\/(?:dev|proc|tmp|var\/(?:crash|lock|run|tmp)|run\/(?:lock|shm|starling|user)|var\/lib\/(?:private\/)?starling)(?:\/|$)/;
/** No honest node follows the links of the system. */
const systemLink = /^\/(?:(?:boot|etc|lib\w*|s?bin|usr)\/|[^/]*$)/;
const composeNotes = [
  'First export the variables of your deployment. The next plain "docker compose up" reverts this.',
];

/** @param changes the changes with the same subject, oldest first */
export function wayBackOnHost(
  change: PlacedChange,
  changes: readonly PlacedChange[],
  probes: GoodProbes,
): WayBack | undefined {
  const { type, subject, former, transition } = change;
  if ((type !== 'linked' && type !== 'rollout') || (former ?? transition) === undefined) return undefined;
  const steps = changes.filter((other) => other.type === type || other.type === 'reconfigured');
  const since = stepsSinceGoodState(change, steps, probes);
  const [first = change] = since;
  const last = steps.filter((step) => step.type === type).at(-1);
  const isUndone =
    type === 'linked'
      ? first.former !== undefined && first.former === last?.transition?.to
      : first.transition !== undefined && first.transition.fromId === last?.transition?.toId;
  if (isUndone) return undefined;
  if (type === 'linked')
    return (
      returnToRelease(subject, since) ??
      historyOf(`list the releases of ${subject}`, listingOfReleases(change), steps, probes)
    );
  return (
    returnToImage(since, steps) ??
    historyOf(`list the images of ${serviceNameOf(subject)}`, listingOfImages(change), steps, probes)
  );
}

/** Returns the changes since the last state before a change under which a probe has passed; nothing if none is known. */
function stepsSinceGoodState(change: PlacedChange, steps: readonly PlacedChange[], probes: GoodProbes): PlacedChange[] {
  // A change without details may have ended the good state, and no command restores the former settings of a container.
  const index = steps
    .map(
      ({ atMs, transition }) =>
        atMs <= change.atMs && (transition === undefined || probes.passedBetween(transition.sinceMs, atMs)),
    )
    .lastIndexOf(true);
  return steps[index]?.transition === undefined ? [] : steps.slice(index);
}

function returnToRelease(link: string, steps: readonly PlacedChange[]): WayBack | undefined {
  const target = steps[0]?.former;
  if (target === undefined || posix.resolve('/', link) !== link || systemLink.test(link)) return undefined;
  const release = posix.resolve(posix.dirname(link), target);
  const restarts = [...new Set(steps.flatMap(({ transition }) => transition?.restarts ?? []))];
  const units = restarts.filter((unit) => unit.endsWith('.service'));
  const containers = restarts.filter(isContainerUnit).map(serviceNameOf);
  if (openFolder.test(release) || !units.every((unit) => unitName.test(unit))) return undefined;
  // A later deployment may have deleted the release. Without the test of the link, `ln -f` would replace any file.
  const swap = shell`test -d ${release} && test -L ${link} && ln -sfn ${target} ${link}`;
  const command = units.length === 0 ? swap : shell`${swap} && systemctl restart ${units}`;
  const isNamed = containers.length > 0 && containers.every((name) => containerName.test(name));
  return returnOf(`point ${link} to ${target} again`, command, isNamed ? [`Then restart ${listOf(containers)}.`] : []);
}

function listingOfReleases({ subject, former, transition }: PlacedChange): ShellText | undefined {
  const target = transition?.to || former;
  if (target === undefined || target.endsWith('/home/***') || !subject.startsWith('/')) return undefined;
  const folder = posix.dirname(posix.resolve(posix.dirname(subject), target));
  return folder.includes('*') || hasMaskedAddress(folder) ? undefined : shell`ls -lt ${folder}`;
}

/** @param all every known change of the container, which may show that a tag moves */
function returnToImage(steps: readonly PlacedChange[], all: readonly PlacedChange[]): WayBack | undefined {
  const { subject = '', former = '', transition } = steps[0] ?? {};
  if (transition === undefined || steps.some(({ type }) => type === 'reconfigured')) return undefined;
  const { fromId } = transition;
  const hasMoved = all.some(
    (step) =>
      step.transition !== undefined &&
      ((step.transition.to === former && step.transition.toId !== fromId) ||
        (step.former === former && step.transition.fromId !== fromId)),
  );
  const hasFixedTag = /:[^/]+$/.test(former) && !former.endsWith(':latest');
  const image = hasFixedTag && !hasMoved ? former : fromId;
  // Without a command, the text stands in the place of the command, where people may copy it.
  if (!imagePattern.test(image) || !containerName.test(serviceNameOf(subject))) return undefined;
  const text = `run ${serviceNameOf(subject)} with the image ${image} again`;
  const [compose] = steps.flatMap((step) => step.transition ?? []).at(-1)?.compose ?? [];
  // The node never reads the settings of a container, so only Compose can make the container anew.
  return (compose && returnOf(text, composeCommandOf(compose, image), composeNotes)) ?? { text };
}

function composeCommandOf(
  { project, service, folder, files, envFiles, replicas }: ComposeService,
  image: string,
): ShellText | undefined {
  if (!composeName.test(project) || !composeName.test(service) || files.length === 0) return undefined;
  const pathOf = (file: string): string => (folder === '' ? file : posix.resolve('/', folder, file));
  const paths = [folder, ...files, ...envFiles].map((path) => posix.resolve('/', folder, path));
  if (paths.some((path) => openFolder.test(path))) return undefined;
  const options = [
    ...(posix.dirname(files[0] ?? '') === '.' ? [] : [shell`--project-directory ${pathOf('.')}`]),
    ...envFiles.map((file) => shell`--env-file ${pathOf(file)}`),
    ...files.map((file) => shell`-f ${pathOf(file)}`),
  ];
  const override = `services: {"${service}": {image: "${image}"}}`;
  // A build would give the old name to the new code, and no registry knows the id of an image.
  const pull = idPattern.test(image) ? 'never' : 'missing';
  const scale = replicas > 1 ? [shell`--scale ${`${service}=${replicas}`}`] : [];
  // Compose rejects a service that depends on a service of a disabled profile, even with `--no-deps`.
  const up = shell`echo ${override} | docker compose -p ${project} --profile '*' ${options} -f - up -d --no-deps --no-build --pull ${pull} ${scale} ${service}`;
  if (folder !== '') return up;
  // A private folder is looked up on its machine. Without a result, the slash leads to a folder that has no project.
  const filter = `label=com.docker.compose.project=${project}`;
  return shell`cd "$(docker ps -l -f ${filter} --format '{{.Label "com.docker.compose.project.working_dir"}}')/" && ${up}`;
}

/** Only an image with a known name has a repository. An image that has lost its tag is listed with all others. */
function listingOfImages({ former = '', transition }: PlacedChange): ShellText | undefined {
  const repository = former.replace(/@.*/, '').replace(/:[^/]*$/, '');
  const isNamed = transition !== undefined && former !== transition.fromId && imagePattern.test(repository);
  return shell`docker image ls ${isNamed ? [repository] : []}`;
}
