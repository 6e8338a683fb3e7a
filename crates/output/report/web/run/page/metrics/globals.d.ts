// What the charts use from the other scripts of the run page.

interface Series {
  name: string;
  /** A value, or null if absent, and for how many scrapes it lasts. */
  runs: [number | null, number][];
}
interface Chart {
  name: string;
  help: string;
  series: Series[];
  omitted: number;
}

declare const data: { metrics: { interval_ms: number; charts: Chart[] } | null };
declare const run: { faults: { at_s: number | null }[] };
declare const view: { from: number; to: number; listeners: (() => void)[] };
declare function $(id: 'instant'): HTMLInputElement;
declare function $(id: string): HTMLElement;
declare function make(tag: string, content: string | (string | Node)[], kind?: string): HTMLElement;
declare function colour(name: string): string;
declare function ticks(width: number): [number, string][];
declare function sheet(
  canvas: HTMLCanvasElement,
  height: number,
): { pen: CanvasRenderingContext2D; width: number; height: number };
