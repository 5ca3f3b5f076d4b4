/**
 * Draws the graph with vis-network, whose nodes are the machines and whose edges are the connections. Positions come from
 * the layout, in the pixels of the container; physics and zoom are off.
 */
// The builds `esnext` contain no polyfills, which are a third of the other builds.
import { DataSet } from 'vis-data/esnext';
import { Network, type Edge, type Node as GraphNode, type Options } from 'vis-network/esnext';
import { roundness } from '../../domain/graph-layout.ts';
import { drawBackdrop, type Scene } from './graph-backdrop.ts';
import { drawSymbol } from './node-symbol.ts';

export interface CanvasListener {
  readonly select: (id: string) => void;
  readonly hover: (id: string | null) => void;
}

/** Beyond this number, the lines get fainter, so that the machines stay in front. */
const manyLines = 40;

export class GraphCanvas {
  readonly #container: HTMLElement;
  readonly #nodes = new DataSet<GraphNode>();
  readonly #edges = new DataSet<Edge>();
  readonly #network: Network;
  #scene: Scene | null = null;

  constructor(container: HTMLElement, listener: CanvasListener) {
    this.#container = container;
    this.#network = new Network(container, { nodes: this.#nodes, edges: this.#edges }, this.#options());
    // The canvas has no keyboard support (the labels have), so it must not take the focus.
    container.querySelector<HTMLElement>('.vis-network')?.setAttribute('tabindex', '-1');
    this.#network.on('beforeDrawing', (ctx: CanvasRenderingContext2D) => this.#scene && drawBackdrop(ctx, this.#scene));
    this.#network.on('click', ({ nodes: [id] }: { readonly nodes: readonly string[] }) => id && listener.select(id));
    this.#network.on('hoverNode', ({ node }: { readonly node: string }) => listener.hover(node));
    this.#network.on('blurNode', () => listener.hover(null));
  }

  /** Changes the data of vis-network only for a new layout, new lines or new colours, because that is costly. */
  show(scene: Scene): void {
    const before = this.#scene;
    this.#scene = scene;
    if (scene.layout !== before?.layout) {
      replace(
        this.#nodes,
        [...scene.layout.spots].map(([id, { x, y }]) => ({ id, x, y })),
      );
      const { clientWidth, clientHeight } = this.#container;
      this.#network.setSize('100%', '100%');
      this.#network.moveTo({ position: { x: clientWidth / 2, y: clientHeight / 2 }, scale: 1 });
    }
    if (scene.lines !== before?.lines || scene.palette !== before.palette) replace(this.#edges, edgesOf(scene));
    this.#network.redraw();
  }

  destroy(): void {
    this.#network.destroy();
  }

  #options(): Options {
    const off = { dragNodes: false, dragView: false, zoomView: false, keyboard: false, multiselect: false };
    return {
      autoResize: false,
      physics: false,
      layout: { improvedLayout: false, randomSeed: 1 },
      interaction: { ...off, hover: true, selectConnectedEdges: false, hoverConnectedEdges: false },
      nodes: { shape: 'custom', chosen: false, ctxRenderer: (call: SymbolCall) => this.#drawNode(call) } as NonNullable<
        Options['nodes']
      >,
      edges: {
        smooth: { enabled: true, type: 'curvedCW', roundness },
        chosen: false,
        hoverWidth: 0,
        selectionWidth: 0,
      },
    };
  }

  #drawNode({ ctx, id }: SymbolCall) {
    const scene = this.#scene;
    const style = scene?.styles.get(id);
    const spot = scene?.layout.spots.get(id);
    const size = 2 * (spot?.radius ?? 0) + 8;
    return {
      drawNode: () => scene && style && spot && drawSymbol(ctx, style, spot, scene.palette),
      nodeDimensions: { width: size, height: size },
    };
  }
}

function edgesOf({ lines, palette }: Scene): Edge[] {
  const looks = {
    plain: { color: palette.edge, opacity: lines.length > manyLines ? 0.25 : 0.35, width: 1 },
    marked: { color: palette.text, opacity: 0.6, width: 1.2 },
  };
  return lines.flatMap(({ from, to, type, isTcp }) => {
    if (type === 'band') return [];
    const { color, opacity, width } = looks[type === 'marked' ? 'marked' : 'plain'];
    const dashes = isTcp && [5, 4];
    return {
      id: `${from} ${to}`,
      from,
      to,
      width,
      dashes,
      color: { color, opacity: isTcp ? 1 : opacity, inherit: false },
    };
  });
}

/** Changes only the items that differ, because each change draws the graph again. */
function replace<Item extends { readonly id?: string | number }>(set: DataSet<Item>, items: readonly Item[]): void {
  const wanted = new Set(items.map(({ id }) => id));
  const gone = set.getIds().filter((id) => !wanted.has(id));
  const changed = items.filter((item) => JSON.stringify(set.get(item.id ?? '')) !== JSON.stringify(item));
  if (gone.length > 0) set.remove(gone);
  if (changed.length > 0) set.update(changed as Parameters<typeof set.update>[0]);
}

/** The argument that vis-network passes to `ctxRenderer`. */
interface SymbolCall {
  readonly ctx: CanvasRenderingContext2D;
  readonly id: string;
}
