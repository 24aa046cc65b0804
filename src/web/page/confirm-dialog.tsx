import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { messages } from '../../app/live/messages.ts';

interface ConfirmDialogProps {
  readonly title: string;
  readonly children: ComponentChildren;
  /** The buttons to show after Cancel. */
  readonly choices: readonly { readonly label: string; readonly onSelect: () => void }[];
  readonly onClose: () => void;
}

/**
 * Renders a modal confirmation dialog. The user cancels by pressing Escape or clicking the first
 * button.
 */
export function ConfirmDialog({ title, children, choices, onClose }: ConfirmDialogProps) {
  const ref = useRef<HTMLDialogElement>(null);
  const id = useId();
  useEffect(() => ref.current?.showModal(), []);
  return (
    <dialog ref={ref} aria-labelledby={id} onClose={onClose}>
      <h2 id={id}>{title}</h2>
      {children}
      <div class="buttons">
        <button type="button" onClick={() => ref.current?.close()}>
          {messages.cancel}
        </button>
        {choices.map(({ label, onSelect }) => (
          <button
            key={label}
            type="button"
            class="primary"
            onClick={() => {
              ref.current?.close();
              onSelect();
            }}
          >
            {label}
          </button>
        ))}
      </div>
    </dialog>
  );
}

interface ConfirmButtonProps extends Omit<ConfirmDialogProps, 'onClose'> {
  readonly label: string;
  readonly isLink?: boolean;
  readonly isDisabled?: boolean;
}

/** Renders a button that opens a confirmation dialog. */
export function ConfirmButton({ label, isLink, isDisabled, ...dialog }: ConfirmButtonProps) {
  const [isConfirming, setConfirming] = useState(false);
  return (
    <>
      <button
        type="button"
        class={isLink ? 'link-button' : ''}
        disabled={isDisabled}
        onClick={() => setConfirming(true)}
      >
        {label}
      </button>
      {isConfirming && <ConfirmDialog {...dialog} onClose={() => setConfirming(false)} />}
    </>
  );
}
