package main

// testMeasurements lists the Go tests named TestMeasureXxx.
var testMeasurements = []measurement{}
