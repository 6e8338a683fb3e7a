// What words.js defines, and the types that the data of the comparison and the plan have.

interface Figure {
  kind: 'value' | 'below' | 'no-writes' | 'unknown' | 'unbounded' | 'permanent';
  s: number | null;
}

type TargetVerdict = 'met' | 'provisionally-met' | 'unknown' | 'provisionally-missed' | 'missed';

type Content = Node | string | number | null | undefined | Content[];
type Attributes = Record<string, string | number | boolean>;

/** By key and language. */
declare const texts: Record<string, Record<string, string>>;
declare const state: { language: string; service: string | null };

declare function $(id: string): HTMLElement;
declare function say(key: string, values?: Record<string, string | number>): string;
declare function named(family: string, name: string): string;
declare function make<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  content: Content,
  className?: string,
  attributes?: Attributes,
): HTMLElementTagNameMap[Tag];
declare function command(line: string): HTMLElement;
