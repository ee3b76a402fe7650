// Command canary calls a function with a known vulnerability (GO-2021-0113). .ci/vuln trusts a scan only if the scanner
// reports this program. The folder vendor has a stand-in for the function, so the scan needs no module proxy.
package main

import "golang.org/x/text/language"

func main() { language.ParseAcceptLanguage("en") }
