import { Client, type ClientOptions } from './index';
import { type WaitOptions } from './waiting';
export interface TestNode extends AsyncDisposable {
    address: string;
    client: Client;
    /** For more clients. They override the variables and contexts of the user. */
    clientOptions: ClientOptions;
    /** Closes the client, stops the node, and deletes its data. */
    stop(): Promise<void>;
}
/** Starts `holdfast dev` with the launcher in HOLDFAST_BIN, or on the PATH. The default timeout is 2 minutes. */
export declare function startNode(options?: WaitOptions): Promise<TestNode>;
