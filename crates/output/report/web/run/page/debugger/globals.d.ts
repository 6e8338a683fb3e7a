// What the debugger uses from the other scripts of the run page. Times in `data` are microseconds.

type Content = Node | string | null | undefined | Content[];
/** Its time, subject, text and weight. */
type StoryLine = [number, string, string, string];
/** The lanes and times of its start and end, its label, and its message's fields and refusal. */
type PathStep = [number, number, number, number, string, string, string];

interface Message {
  /** In seconds. `read` is null if it was never received. */
  sent: number;
  read: number | null;
  from: number;
  to: number;
  kind: string;
  fields: string;
  refusal: string;
}

/** What the reader has selected. */
interface Choice {
  /** In microseconds. */
  at: number;
  title: string;
  /** The processes that it involves. The last is the one that acts. */
  lanes: number[];
  text?: string;
  /** The messages that it consists of. Without them, those of its instant are looked up. */
  messages?: Message[];
  /** Its row in a list, whose neighbours are the previous and next choices. */
  row?: HTMLElement;
}

/** Something on the canvas that can be pointed at. */
interface Hit {
  near: (x: number, y: number) => boolean;
  text: string;
  select?: () => void;
}

declare const data: {
  lanes: { name: string }[];
  roles: { title: string; meaning: string | null; lanes: number[] }[];
  story: StoryLine[];
  led_to: StoryLine[];
  paths: { omitted: number; steps: PathStep[] }[];
  messages: { from_s: number; to_s: number };
  /** For each lane, its changes: the index of the instant, and then indices of texts. */
  states: { instants: number[]; lanes: Record<string, number[][]>; texts: string[] };
};
declare const run: { reproduce: string };
declare const view: { from: number; to: number; lane: number | null };
declare const END: number;
declare const GUTTER: number;
declare const ROW: number;
declare const lanesTop: number;
declare const order: number[];
declare const faults: { at_s: number }[];
declare const services: [string, unknown][];
declare const messages: Message[];
declare const hits: Hit[];
declare function $(id: 'messages' | 'instant' | 'process'): HTMLInputElement;
declare function $(id: string): HTMLElement;
declare function make<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  content: Content,
  className?: string,
  attributes?: Record<string, string | number>,
): HTMLElementTagNameMap[Tag];
declare function command(line: string): HTMLElement;
declare function passesFilter(message: Message): boolean;
declare function seconds(s: number, digits?: number): string;
declare function span(s: number): string;
declare function show(from: number, to: number): void;
declare function zoom(factor: number, about?: number): void;
