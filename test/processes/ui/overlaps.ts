/** Finds the texts of a drawing that lie over each other. */
import type { Locator, Page } from 'playwright-core';

/** Checks the picture "What needs what". A caption may touch its own box. */
export function overlapsIn(page: Page): Promise<string[]> {
  return overlapsAmong(page.getByTestId('picture').locator('[data-box], .caption, .frame-name'));
}

export function overlapsInGraph(page: Page): Promise<string[]> {
  return overlapsAmong(page.getByTestId('gossip-graph').locator('.label > *, .tag, .title > *, .figure'));
}

/** Returns a sentence for each pair of overlapping texts. */
function overlapsAmong(texts: Locator): Promise<string[]> {
  return texts.evaluateAll((elements) =>
    elements.flatMap((element, index) => {
      const own = element.getBoundingClientRect();
      return elements
        .slice(index + 1)
        .filter((candidate) => {
          const other = candidate.getBoundingClientRect();
          const width = Math.min(own.right, other.right) - Math.max(own.left, other.left);
          const height = Math.min(own.bottom, other.bottom) - Math.max(own.top, other.top);
          return width > 1 && height > 1 && !element.contains(candidate);
        })
        .map((other) => `"${other.textContent}" lies over "${element.textContent}"`);
    }),
  );
}
