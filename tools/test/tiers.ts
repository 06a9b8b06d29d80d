import { globSync } from "node:fs";

/** True for a test that uses a real kube-apiserver or Helm. */
export function needsControlPlane(file: string): boolean {
  return file.endsWith(".control-plane.test.ts");
}

/** True for a test of `npm run test:integration`. All others need only Node, and belong to `npm test`. */
export function isIntegration(file: string): boolean {
  return needsControlPlane(file) || file.endsWith(".integration.test.ts");
}

/** The sorted files of one tier. The architecture tests are in neither: `npm run check` runs them. */
export function findTests(integration: boolean): readonly string[] {
  return globSync("test/**/*.test.ts", { exclude: ["test/repo/architecture/**", "**/node_modules/**"] })
    .filter((file) => isIntegration(file) === integration)
    .toSorted();
}
