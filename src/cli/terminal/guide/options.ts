/** Command-line settings of the guided course. */
export interface GuideOptions {
  /** Answers every setup question with yes. */
  readonly yes: boolean;
}
