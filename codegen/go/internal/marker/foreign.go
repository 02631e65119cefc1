package marker

import (
	"regexp"

	"sigs.k8s.io/controller-tools/pkg/markers"
)

// foreign lists markers for other programs, by the place where those read them. A marker that is neither here nor known
// to controller-tools counts as misspelled.
var foreign = []struct {
	name    *regexp.Regexp
	targets []markers.TargetType
}{
	// Build constraints from before `//go:build`.
	{named(`build`), []markers.TargetType{markers.DescribesPackage}},
	// client-gen, which generates typed clients.
	{named(`genclient(:\w+)?`), []markers.TargetType{markers.DescribesType}},
	// deepcopy-gen, conversion-gen, defaulter-gen, openapi-gen and model-gen, which generate Go functions.
	{named(`k8s:(deepcopy|conversion|defaulter|openapi|openapi-model|protobuf|validation)-gen(:[\w-]+)*`), []markers.TargetType{
		markers.DescribesPackage, markers.DescribesType, markers.DescribesField,
	}},
	{named(`k8s:openapi-model-package`), []markers.TargetType{markers.DescribesPackage}},
	{named(`k8s:conversion-fn(:\w+)?`), []markers.TargetType{describesFunction}},
	// prerelease-lifecycle-gen, which records the releases of a kind.
	{named(`k8s:prerelease-lifecycle-gen(:\w+)?`), []markers.TargetType{markers.DescribesPackage, markers.DescribesType}},
	// The name of a group in generated Go code.
	{named(`groupGoName`), []markers.TargetType{markers.DescribesPackage}},
	// controller-gen's own deepcopy functions.
	{named(`kubebuilder:object:(generate|root)`), []markers.TargetType{markers.DescribesPackage, markers.DescribesType}},
	// go-to-protobuf, which generates the protobuf format of built-in kinds.
	{named(`protobuf(\.[\w.()]+)?`), []markers.TargetType{markers.DescribesType, markers.DescribesField}},
	// Strategic merge patch, which CRDs do not have.
	{named(`patch(Strategy|MergeKey)`), []markers.TargetType{markers.DescribesField}},
	// A planned format of union types that no program reads yet.
	{named(`union|unionDiscriminator|unionDeprecated|oneOf`), []markers.TargetType{markers.DescribesType, markers.DescribesField}},
	// Feature gates of the API server.
	{named(`featureGate`), []markers.TargetType{markers.DescribesType, markers.DescribesField, describesValue}},
	// validation-gen, which generates the validation of built-in kinds.
	{named(`k8s:(alpha|beta|opaqueType|listType|listMapKey|deprecated|maxBytes|maxLength|customValidation|ifDisabled|ifEnabled|` +
		`format|eachVal|eachKey|subfield|item|unionMember|unionDiscriminator|update|neq|isSubresource|supportsSubresource|` +
		`customUnique|dependentRequired|zeroOrOneOfMember|memberOf|declarativeValidationNative|immutable|enum|maxItems|minimum|maximum|` +
		`validation-gen-nolint)`),
		[]markers.TargetType{markers.DescribesType, markers.DescribesField}},
	// Replacements for tags of the Gateway API, see package source.
	{named(`gateway:otherChannel`), []markers.TargetType{markers.DescribesType, markers.DescribesField}},
}

// named matches a marker by its name, with any arguments.
func named(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`^\+(` + pattern + `)($|[\s=:(,])`)
}

func isForeign(text string, target markers.TargetType) (known, placed bool) {
	for _, entry := range foreign {
		if !entry.name.MatchString(text) {
			continue
		}
		known = true
		for _, allowed := range entry.targets {
			placed = placed || allowed == target
		}
	}
	return known, placed
}
