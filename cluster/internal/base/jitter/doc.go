// Package jitter makes random sources for retry delays. They are seeded from an injected reader, so
// that tests can repeat them.
package jitter
