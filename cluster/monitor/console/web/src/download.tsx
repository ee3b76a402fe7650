import { call, problemOf } from "./client";
import type { Problem } from "./contracts";
import { bytesOf } from "./format";
import { type Live, may } from "./live";

interface DownloadProps {
  live: Live;
  label: string;
  primary?: boolean;
  name: "Console/Proof" | "Console/Trace";
  id: string;
  file: string;
  /** Receives the problem of a download, or nothing after a success. */
  failed: (problem?: Problem) => void;
}

/** A button that saves the answer to a call as a file, for users who have the permission. */
export function Download({ live, label, primary, name, id, file, failed }: DownloadProps) {
  const save = () =>
    call(name, { id }).then(({ data }) => {
      const href = URL.createObjectURL(new Blob([bytesOf(data)]));
      Object.assign(document.createElement("a"), { href, download: file }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60e3);
      failed();
    }, (error) => failed(problemOf(error)));
  return may(live, name) ? <button class={primary ? "primary" : ""} onClick={save}>{label}</button> : null;
}

/** Says what the download of an aggregate checks, and how to verify the file. */
export function UncheckedLeaves({ live, file }: { live: Live; file: string }) {
  return (
    <p class="wide">
      The download checks the aggregate's root proof, but none of its leaves. Verify the file with your items files:{" "}
      <code>rpp-node verify {file} --chain-id {live.status.chainId} --items PATH</code>
    </p>
  );
}
