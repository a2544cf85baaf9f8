import type { ComponentChild, JSX } from "preact";
import { type DescriptionPart, descriptionParts } from "./description-parts";
import "./links.css";

/** The node's English description of a setting or an endpoint, with its code spans and links. */
export function Description({ of }: { of: string }): JSX.Element {
  return (
    <span class="description" lang="en">
      {descriptionParts(of).map(renderPart)}
    </span>
  );
}

function renderPart(part: DescriptionPart): ComponentChild {
  switch (part.kind) {
    case "text":
      return part.text;
    case "code":
      return <code>{part.text}</code>;
    case "link":
      return (
        <a href={part.url} target="_blank" rel="noopener">
          {part.parts.map(renderPart)}
        </a>
      );
  }
}
