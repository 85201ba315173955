"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
exports.loadOptional = loadOptional;
/** Loads a library that the program must install itself. Bundlers need to see the `require`, so the caller writes it. */
function loadOptional(name, load) {
    try {
        return load();
    }
    catch (cause) {
        if (cause.code !== 'MODULE_NOT_FOUND')
            throw cause;
        throw new Error(`run npm install ${name}: this part of holdfast-client needs it`, { cause });
    }
}
