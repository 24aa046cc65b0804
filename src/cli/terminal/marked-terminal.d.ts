// marked-terminal does not ship type declarations.
declare module 'marked-terminal' {
  import type { MarkedExtension } from 'marked';
  export function markedTerminal(options: object): MarkedExtension;
}
