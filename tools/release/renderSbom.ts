import type { BundledPackage } from "../build/renderNotices.ts";

function locator({ name, version }: Pick<BundledPackage, "name" | "version">): string {
  return `pkg:npm/${name.replace("@", "%40")}@${version}`;
}

/** A single SPDX identifier becomes a license ID; anything else becomes an expression. */
function licenseOf(license: string): unknown {
  return /^[A-Za-z0-9.-]+$/.test(license) ? { license: { id: license } } : { expression: license };
}

/** A program's SBOM in CycloneDX 1.6, with only the packages in its bundle. The output is deterministic. */
export function renderSbom(program: string, version: string, packages: readonly BundledPackage[]): string {
  const own = `pkg:generic/stellar-peer-discovery/${program}@${version}`;
  const document = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: {
      component: {
        type: "application",
        "bom-ref": own,
        name: program,
        version,
        purl: own,
        licenses: [licenseOf("Apache-2.0")],
      },
    },
    components: packages.map((part) => ({
      type: "library",
      "bom-ref": locator(part),
      name: part.name,
      version: part.version,
      purl: locator(part),
      licenses: [licenseOf(part.license)],
    })),
    dependencies: [{ ref: own, dependsOn: packages.map(locator) }],
  };
  return `${JSON.stringify(document, undefined, 2)}\n`;
}
