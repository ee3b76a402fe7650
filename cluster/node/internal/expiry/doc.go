// Package expiry deletes a voter's expired data: artifacts, timelines and recorded load. Package
// retention decides which artifacts have expired.
package expiry
