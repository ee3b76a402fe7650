// Package incident implements the commands that contain and investigate a problem: incident,
// evidence and diag. Package evidence defines the format of the signed archives that they write.
package incident
