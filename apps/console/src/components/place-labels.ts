/** Inter at 12 px. A short label can have only wide letters, so each gets room for one more. */
const CHARACTER_PX = 7;
const GAP_PX = 4;

/** In pixels, from the start of the line. */
type Placement = { readonly left: number; readonly width: number };

/**
 * Centres each label at its point, but within the line. Omits those that would overlap.
 *
 * @param labels most important first; `share` is the position on the line, from 0 to 1
 */
export function placeLabels<Label extends { readonly text: string; readonly share: number }>(
  labels: readonly Label[],
  linePx: number,
  { allowsRepeats = false } = {},
): (Label & Placement)[] {
  const placed: (Label & Placement)[] = [];
  for (const label of labels) {
    const width = Math.min(linePx, (label.text.length + 1) * CHARACTER_PX);
    const left = Math.max(0, Math.min(label.share * linePx - width / 2, linePx - width));
    const isFree = placed.every(
      (other) =>
        (allowsRepeats || other.text !== label.text) &&
        (left >= other.left + other.width + GAP_PX || other.left >= left + width + GAP_PX),
    );
    if (isFree) placed.push({ ...label, left, width });
  }
  return placed;
}
