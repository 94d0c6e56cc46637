// The parts of JupyterLab's documents that saving uses.

import type { Fields, Notebook, SavedCell } from "./merge.js";

export interface SharedText {
  readonly source: string;
  updateSource(start: number, end: number, text: string): void;
}

export interface SharedMetadata {
  readonly metadata: Fields;
  setMetadata(key: string, value: unknown): void;
  deleteMetadata(key: string): void;
}

export interface SharedCell extends SharedText, SharedMetadata {
  readonly id: string;
  readonly cell_type: string;
  attachments?: Fields;
  execution_count?: number | null;
  setOutputs(outputs: unknown[]): void;
}

export interface Model {
  dirty: boolean;
  /** Only a notebook has this. */
  readonly cells?: object;
  readonly contentChanged: Faultlab.Signal;
  readonly sharedModel: SharedText &
    SharedMetadata & {
      readonly cells?: SharedCell[];
      insertCell(index: number, cell: SavedCell): void;
      moveCell(from: number, to: number): void;
      deleteCell(index: number): void;
    };
  toJSON(): Notebook;
}

export interface Context {
  readonly path: string;
  readonly model: Model;
  readonly contentsModel: { readonly writable: boolean };
  readonly ready: Promise<void>;
  readonly isDisposed: boolean;
  readonly disposed: Faultlab.Signal;
  readonly saveState: { emit(state: "started" | "completed" | "failed"): void };
  readonly sessionContext: { readonly session: { readonly kernel: { readonly status: string } | null } | null };
  save(): Promise<void>;
  revert(): Promise<void>;
  createCheckpoint(): Promise<unknown>;
}

export interface Dialog {
  readonly node: HTMLElement;
  reject(): void;
}

export interface App {
  readonly docRegistry: { addWidgetExtension(factory: string, extension: object): void };
  readonly serviceManager: {
    readonly serverSettings: { readonly baseUrl: string };
    readonly contents: { getDownloadUrl(path: string): Promise<string> };
  };
}
