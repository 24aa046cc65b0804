import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { quoteFirstLine } from '../../../../util/excerpt.ts';

/** An XML element without its text content, which none of the parsed formats uses. */
export interface XmlElement {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly XmlElement[];
}

const attributesKey = ':@';

const parser = new XMLParser({
  preserveOrder: true,
  ignoreAttributes: false,
  attributeNamePrefix: '',
  parseTagValue: false,
  // Pacemaker encodes newlines in attribute values as numeric entities.
  htmlEntities: true,
  ignoreDeclaration: true,
  ignorePiTags: true,
});

/**
 * Parses an XML document and returns its root element. Text before or after the document is
 * ignored, because command-line tools may print warnings there.
 * @throws If the text contains no well-formed document.
 */
export function parseXml(text: string): XmlElement {
  const start = text.search(/^</m);
  const end = text.lastIndexOf('>');
  if (start === -1 || end < start)
    throw new Error(`expected XML, but got: ${quoteFirstLine(text)}`);
  const document = text.slice(start, end + 1);
  const valid = XMLValidator.validate(document);
  if (valid !== true) throw new Error(`invalid XML: ${valid.err.msg} (line ${valid.err.line})`);
  const root = toElements(parser.parse(document))[0];
  if (root === undefined) throw new Error(`expected XML, but got: ${quoteFirstLine(text)}`);
  return root;
}

function toElements(ordered: unknown): XmlElement[] {
  if (!Array.isArray(ordered)) return [];
  return ordered.flatMap((entry: Record<string, unknown>) => {
    const name = Object.keys(entry).find((key) => key !== attributesKey);
    if (name === undefined || name === '#text') return [];
    const attributes = (entry[attributesKey] ?? {}) as Record<string, string>;
    return [{ name, attributes, children: toElements(entry[name]) }];
  });
}

/** Returns the direct children that have the given name, or [] if `element` is undefined. */
export const findChildren = (element: XmlElement | undefined, name: string): XmlElement[] =>
  element?.children.filter((child) => child.name === name) ?? [];

/** Returns the first direct child with the given name, if there is one. */
export const findChild = (element: XmlElement | undefined, name: string): XmlElement | undefined =>
  element?.children.find((child) => child.name === name);

/** Returns an element and all of its descendants in document order. */
export const flattenElements = (element: XmlElement): XmlElement[] => [
  element,
  ...element.children.flatMap(flattenElements),
];

/**
 * Reads a boolean attribute in any of Pacemaker's spellings (true, yes, on, y, 1). Returns
 * `fallback` if the attribute is absent.
 */
export function readBoolean(element: XmlElement, name: string, fallback = false): boolean {
  const value = element.attributes[name];
  return value === undefined ? fallback : /^(true|yes|on|y|1)$/i.test(value);
}
