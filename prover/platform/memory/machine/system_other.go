//go:build !linux && !darwin

package machine

func systemAvailable() int64 { return 0 }
