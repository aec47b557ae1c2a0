"""How a test fails."""


class Fault(Exception):
    """What is tested has done something wrong."""


def require(is_so: object, fault: str) -> None:
    if not is_so:
        raise Fault(fault)
