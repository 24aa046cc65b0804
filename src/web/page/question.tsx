import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef } from 'preact/hooks';
import { text } from '../../app/live/text.ts';

interface QuestionProps {
  readonly title: string;
  readonly children: ComponentChildren;
  /** What can be answered but no. */
  readonly answers: readonly { readonly label: string; readonly act: () => void }[];
  readonly onClose: () => void;
}

/** A question before something is done or shown. Escape and the first button answer no. */
export function Question({ title, children, answers, onClose }: QuestionProps) {
  const ref = useRef<HTMLDialogElement>(null);
  const id = useId();
  useEffect(() => ref.current?.showModal(), []);
  return (
    <dialog ref={ref} aria-labelledby={id} onClose={onClose}>
      <h2 id={id}>{title}</h2>
      {children}
      <div class="buttons">
        <button type="button" onClick={() => ref.current?.close()}>
          {text.cancel}
        </button>
        {answers.map(({ label, act }) => (
          <button
            key={label}
            type="button"
            class="main"
            onClick={() => {
              ref.current?.close();
              act();
            }}
          >
            {label}
          </button>
        ))}
      </div>
    </dialog>
  );
}
