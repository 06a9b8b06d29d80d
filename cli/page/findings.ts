import type { FindingKind, Fleet } from "./Fleet.ts";
import { type Markup, markup } from "./Markup.ts";

/** The URL fragment of a validator's view. */
export function linkTo(id: string): string {
  return `#${encodeURI(id)}`;
}

/** The first finding, shown while the others are folded away. */
function renderPreview({ findings: [first, ...others] }: FindingKind, viewed: string | undefined): Markup {
  const subject = first?.validator === undefined || first.validator === viewed ? "" : `${first.validator}: `;
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  return markup("span", { class: "preview" }, `${subject}${first?.detail}${more}`);
}

/** `viewed`: the validator in whose view the findings appear. */
function renderKind(kind: FindingKind, viewed: string | undefined): Markup {
  const { findings, page, severity, title } = kind;
  const items = findings.map(({ action, detail, validator }) =>
    markup(
      "li",
      {},
      ...(validator === undefined || validator === viewed
        ? []
        : [markup("a", { href: linkTo(validator) }, validator), ": "]),
      detail,
      action === undefined ? "" : markup("small", {}, `What to do: ${action}`),
    ),
  );
  return markup(
    "details",
    { id: `finding ${severity} ${title}`, class: severity },
    markup(
      "summary",
      {},
      markup("span", { class: "severity" }, severity),
      markup("strong", {}, title),
      renderPreview(kind, viewed),
    ),
    markup("ul", {}, ...items),
    /^https?:/.test(page)
      ? markup("a", { href: page, target: "_blank", rel: "noreferrer" }, "Learn more")
      : markup("small", {}, `Learn more: ${page}`),
  );
}

/** Renders all findings, or one validator's, grouped by kind. Problems come before notes. */
export function renderFindings({ findings }: Fleet, validator?: string): Markup | string {
  const isOwn = validator !== undefined;
  const kinds = findings
    .map((kind) => ({
      ...kind,
      findings: kind.findings.filter(
        (one) => !isOwn || one.validator === validator || one.affected?.includes(validator),
      ),
    }))
    .filter((kind) => kind.findings.length > 0);
  if (kinds.length === 0) return "";
  return markup(
    "section",
    { id: "findings", "aria-label": "Findings" },
    isOwn ? "" : markup("h2", {}, "Findings"),
    ...kinds.map((kind) => renderKind(kind, validator)),
  );
}
