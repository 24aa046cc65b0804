/** Replaces cli-table3 in the bundle. halab renders Markdown tables itself, so this is never used. */
export default class Table {
  constructor() {
    throw new Error('Internal error: marked-terminal tried to render a table.');
  }
}
