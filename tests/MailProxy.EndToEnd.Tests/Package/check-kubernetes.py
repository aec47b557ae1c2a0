"""Checks the manifests on standard input against the types of the Kubernetes Python client. Finds unknown fields, missing fields and wrong types.

Prints the errors, and exits with 1 if there are any. Otherwise prints the file proxy.json of the ConfigMap.
"""
import sys

import yaml
from kubernetes.client import models

SIMPLE = {"str": str, "int": int, "bool": bool, "object": object}


def errors(value, kind: str, path: str):
    if kind in SIMPLE:
        yield from [] if isinstance(value, SIMPLE[kind]) else [f"{path} is no {kind}"]
    elif kind.startswith("list["):
        for index, element in enumerate(value):
            yield from errors(element, kind[len("list["):-1], f"{path}[{index}]")
    elif kind.startswith("dict(str, "):
        for name, element in value.items():
            yield from errors(element, kind[len("dict(str, "):-1], f"{path}.{name}")
    else:
        model = getattr(models, kind)
        names = {wire: name for name, wire in model.attribute_map.items()}
        for name, element in value.items():
            yield from errors(element, model.openapi_types[names[name]], f"{path}.{name}") if name in names else [f"{path}.{name} is unknown"]
        try:
            model(**{names[name]: element for name, element in value.items() if name in names})
        except ValueError as error:
            yield f"{path}: {error}"


documents = list(yaml.safe_load_all(sys.stdin))
if found := [error for document in documents for error in errors(document, "V1" + document["kind"], document["kind"])]:
    sys.exit("\n".join(found))
print(next(document for document in documents if document["kind"] == "ConfigMap")["data"]["proxy.json"])
