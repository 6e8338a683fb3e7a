// What these scripts use from the untyped scripts in the parent folder.

declare const cells: CellStatistics[];
declare const designs: string[];
declare const disasters: string[];
declare const services: string[];
/** Whether the report has one design and several services. */
declare const alone: boolean;

declare function lacks(reason: string): string;
declare function reached(s: number | null, censored: boolean, resolution: number | null): string;
declare function flag(events: number, of: number, text: string, className: string): Content;
declare function flags(service: CellStatistics['services'][string]): Content;
declare function splits(
  cell: CellStatistics,
  service: string,
): [resource: string, grade: number, share: { events: number; of: number }][];
/** One list item per critical configuration risk. */
declare function lethal(): HTMLElement[];
/** The buttons that select a service. */
declare function switches(): HTMLElement;
