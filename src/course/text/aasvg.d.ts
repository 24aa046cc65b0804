// aasvg does not ship type declarations.
declare module 'aasvg' {
  export default function text2svg(diagram: string, options: object): string;
}
