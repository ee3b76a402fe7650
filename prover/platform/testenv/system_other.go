//go:build !linux || portable

package testenv

// Linux is true if the build uses the code for Linux. The build tag "portable" selects the code for macOS instead.
const Linux = false
