// The extension imports these by their paths in the built site, which tsc can't follow.

declare module "*/assets/updates.js" {
  export const bringUpToDate: typeof import("../page/updates.js").bringUpToDate;
}

declare module "*/faultlab/notices.js" {
  export function showNotice(owner: object, text: string, actions: Record<string, () => unknown>): void;
  export function hideNotice(owner: object): void;
}

declare module "*/faultlab/saving/drafts.js" {
  export function allDrafts(): Promise<{ path: string }[]>;
}
