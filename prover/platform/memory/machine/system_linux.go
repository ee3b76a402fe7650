package machine

func systemAvailable() int64 { return availableMemory("/") }
