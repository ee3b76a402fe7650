// Package incident implements the commands that contain and investigate a problem: incident,
// evidence and diag. They write evidence bundles: archives of files with a manifest of their
// digests, signed by the user who collected them (docs/formats/audit.md).
package incident
